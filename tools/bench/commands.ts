/** Times some documented commands and some large checks as whole processes, against the baseline. */
import { alignColumns } from "../../checks/reports/render/terminal.ts";
import { aimText, type Benchmark, figureText, medianOf } from "./benchmark.ts";
import { type Build, timeProgram } from "./program.ts";

const GRID = "bounds oral-messages --nodes 3..10 --traitors 0..3";
const COUNTEREXAMPLE = "check oral-messages --nodes 9 --traitors 3";
const PLAIN = "check zab --scenario two-epochs";
const REDUCED = `${PLAIN} --reduce`;
const NOT_IN_BASELINE = [REDUCED];

/** The program itself compares verdicts with theory and counts with pinned ones, in its status. */
const COMMANDS = [
  "check two-phase-commit",
  "gallery figure-8",
  "split-brain",
  "compare",
  "bounds paxos --param prepare=1..3 --param accept=1..3",
  "bounds oral-messages --nodes 3..7 --traitors 0..2",
  GRID,
  COUNTEREXAMPLE,
  "check pbft",
  "check multi-paxos --scenario told-restarts",
  PLAIN,
  ...NOT_IN_BASELINE,
];

const secondsOf = async (build: Build, command: string): Promise<number> =>
  (await timeProgram(build, command.split(" "), [command === COUNTEREXAMPLE ? 1 : 0])).seconds;

export const measureCommands: Benchmark = async ({ build, baseline, smoke, rounds }) => {
  const earlier = await baseline();
  const seconds = new Map<string, number>();
  const rows = [["elapsed seconds", build.name, earlier?.name ?? "no baseline", "times as fast"]];
  for (const command of smoke ? COMMANDS.slice(0, 1) : COMMANDS) {
    const [ours, theirs]: [number[], number[]] = [[], []];
    for (let round = 0; round < rounds; round++) {
      ours.push(await secondsOf(build, command));
      if (earlier !== null && !NOT_IN_BASELINE.includes(command))
        theirs.push(await secondsOf(earlier, command));
    }
    const [now, before] = [medianOf(ours), medianOf(theirs)];
    seconds.set(command, now);
    rows.push([command, ...[now, before, before / now].map((figure) => figureText(figure))]);
  }
  const of = (command: string): number => seconds.get(command) ?? NaN;
  return [
    ...alignColumns(rows),
    aimText("seconds for the grid of oral messages", of(GRID), "at most", 10),
    aimText("time of ZAB with --reduce over that without", of(REDUCED) / of(PLAIN), "at most", 1.2),
  ];
};
