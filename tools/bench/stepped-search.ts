/** Makes runs of a stepped program, and prints their CPU seconds: `stepped-search.js RUNS COMMAND...`. */
import { consensus, simulate } from "strategos/sim";
import { cpuSeconds, descendantSeconds } from "./usage.ts";

const [runs, ...program] = process.argv.slice(2);
const { verdict, problem, reason } = await simulate(consensus({ program, electionTimeout: 150 }), {
  runs: Number(runs),
});
if (verdict === "violated" || problem !== null) throw new Error(problem?.message ?? reason!);
console.log(JSON.stringify(cpuSeconds() + descendantSeconds()));
