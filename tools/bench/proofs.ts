/** Measures proofs for all sizes, and the largest cells of grids, as whole commands. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ProveReport } from "../../checks/results/prove-report.ts";
import { type Benchmark, figureText } from "./benchmark.ts";
import { type Build, timeProgram } from "./program.ts";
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
  ...["tendermint", "pbft", "hotstuff", "paxos"].map((model) => `prove ${model} --bounded`),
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

/** The aim of each proof for any number of rounds, in CPU seconds. `locks` is the guide's model. */
const ALL_ROUNDS_AIMS = {
  tendermint: 60,
  hotstuff: 60,
  paxos: 60,
  locks: 60,
  pbft: null,
  simplex: null,
};

/** Saves the guide's model within the package, where it can import `strategos/model`. */
const saveGuideModel = ({ root }: Build): string => {
  const guide = readFileSync(join(root, "docs/scale/consensus.md"), "utf8");
  const file = join(root, "out/locks.ts");
  mkdirSync(join(root, "out"), { recursive: true });
  writeFileSync(file, /```ts locks\.ts\n(.*?)```/s.exec(guide)![1]!);
  return file;
};

const measureAllRounds = async (build: Build, model: string, aim: number | null) => {
  const operand = model === "locks" ? saveGuideModel(build) : model;
  const before = used();
  const { seconds, output } = await timeProgram(build, [
    "prove",
    operand,
    "--timeout",
    "15m",
    "--json",
  ]);
  const { properties } = JSON.parse(output) as ProveReport;
  const { allRounds } = properties.find(({ name }) => name === "agreement")!;
  if (aim !== null && allRounds?.status !== "proved")
    throw new Error(`${model} is not proved for any number of rounds: ${allRounds?.reason}`);
  const command = `prove ${model} (any number of rounds: ${allRounds?.status})`;
  return rowOf(command, seconds, used() - before) + (aim === null ? "" : `; the aim is ${aim}`);
};

const rowOf = (command: string, seconds: number, cpuSeconds: number): string =>
  `${command.padEnd(52)}${seconds.toFixed(1).padStart(5)} s, ${figureText(cpuSeconds, 1)} CPU s`;

export const measureProofs: Benchmark = async ({ build, smoke }) => {
  const lines = [];
  for (const command of smoke ? COMMANDS.slice(0, 1) : COMMANDS) {
    const before = used();
    const status = REFUTED.includes(command) ? 1 : 0;
    const { seconds } = await timeProgram(build, command.split(" "), [status]);
    lines.push(
      rowOf(command, seconds, used() - before) +
        (command in PUBLISHED ? `; ByMC, on other hardware: ${PUBLISHED[command]}` : ""),
    );
  }
  for (const [model, aim] of smoke ? [] : Object.entries(ALL_ROUNDS_AIMS))
    lines.push(await measureAllRounds(build, model, aim));
  return lines;
};
