/** Measures proofs for all sizes, and the largest cells of grids, as whole commands. */
import { existsSync } from "node:fs";
import { type Benchmark, figureText } from "./benchmark.ts";
import { timeProgram } from "./program.ts";
import { descendantSeconds } from "./usage.ts";

const PROVED = [
  ["srikanth-toueg", "reliable-broadcast", "binary-value-broadcast", "imbs-raynal", "bosco"],
  ["ben-or", "ben-or-crash", "phase-king", "phase-king-three-rounds"],
].flat();

/** The commands that must find a violation. */
const REFUTED = [
  "bounds pbft --for-all --threshold quorum=2t+1",
  "prove tendermint --bug unlocks-for-old-votes",
];

const COMMANDS = [
  ...PROVED.flatMap((model) => [`prove ${model}`, `bounds ${model} --for-all`]),
  ...["tendermint", "pbft", "hotstuff", "paxos"].map((model) => `prove ${model}`),
  "bounds pbft --for-all",
  ...REFUTED,
  "bounds reliable-broadcast --nodes 100 --traitors 33",
  "bounds oral-messages --nodes 13 --traitors 4",
  "bounds signed-messages --nodes 7 --traitors 3",
];

/** What ByMC's users have published for the same protocol. */
const PUBLISHED: Readonly<Record<string, string>> = {
  "prove binary-value-broadcast": "40 s on two Intel cores (Tholoniat and Gramoli 2019)",
};

/** The CPU time of all threads and processes; NaN where there is no `/proc`. */
const used = (): number => (existsSync("/proc/self") ? descendantSeconds() : NaN);

export const measureProofs: Benchmark = async ({ build, smoke }) => {
  const lines = [];
  for (const command of smoke ? COMMANDS.slice(0, 1) : COMMANDS) {
    const before = used();
    const status = REFUTED.includes(command) ? 1 : 0;
    const { seconds } = await timeProgram(build, command.split(" "), status);
    lines.push(
      `${command.padEnd(52)}${seconds.toFixed(1).padStart(5)} s, ` +
        `${figureText(used() - before, 1)} CPU s` +
        (command in PUBLISHED ? `; ByMC, on other hardware: ${PUBLISHED[command]}` : ""),
    );
  }
  return lines;
};
