/** Compares the time of `check --mutate` with that of one warm check for each of its mutants. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type * as Library from "../../checks/index.ts";
import { withRulesOf } from "../../checks/model/mutant.ts";
import type { Model } from "../../models/language/protocol.ts";
import { aimText, type Benchmark, figureText, medianOf } from "./benchmark.ts";
import { type Build, timeProgram } from "./program.ts";

const CHECKS = [
  ["two-phase-commit", "messages-repeat"],
  ["two-phase-commit", "nobody-crashes"],
  ["oral-messages", "four-generals-one-traitor"],
  ["paxos", "two-ballots"],
] as const;
const WARM_CHECKS = 11;

/** Returns the seconds of a check without hints for the engines, as mutants are checked. */
const timeWarmCheck = async ({ root }: Build, name: string, scenario: string): Promise<number> => {
  const built = (path: string) => import(pathToFileURL(join(root, "dist", `${path}.js`)).href);
  const { check }: typeof Library = await built("checks/index");
  const model: Model = (await built(`models/${name}`)).default;

  const times: number[] = [];
  while (times.length < WARM_CHECKS) {
    const since = performance.now();
    await check(withRulesOf(model, model), { scenario });
    times.push((performance.now() - since) / 1_000);
  }
  return medianOf(times);
};

export const measureMutation: Benchmark = async ({ build, smoke }) => {
  const lines: string[] = [];
  const ratios: number[] = [];
  for (const [name, scenario] of smoke ? CHECKS.slice(0, 1) : CHECKS) {
    const args = ["check", name, "--scenario", scenario, "--json"];
    const plain = await timeProgram(build, args);
    const mutated = await timeProgram(build, [...args, "--mutate"]);
    const { length } = (JSON.parse(mutated.output) as Library.CheckReport).mutation!.mutants;

    const seconds = mutated.seconds - plain.seconds;
    const warm = await timeWarmCheck(build, name, scenario);
    ratios.push(seconds / (length * warm));
    lines.push(
      `${name} ${scenario}: ${length} mutants in ${figureText(seconds, 1)} s; ` +
        `a warm check in ${figureText(warm, 3)} s (${figureText(ratios.at(-1)!, 1)})`,
    );
  }
  const aim = "time of all mutants, worst ratio to as many warm checks";
  return [...lines, aimText(aim, Math.max(...ratios), "at most", 1.5)];
};
