/** Measures `consensus`: how soon it finds planted bugs of Raft, and that it raises no false alarm. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { grouped } from "../../checks/base/text.ts";
import { HARMLESS_FLAW, RAFT_FLAWS } from "../../examples/consensus/full-raft/flaws.ts";
import type * as SmallRaft from "../../examples/consensus/small-raft.ts";
import { aimText, type Benchmark, type Context, figureText, medianOf } from "./benchmark.ts";
import { runJsonScript, runPrintingScript } from "./command.ts";
import type { ConsensusSearch } from "./consensus-search.ts";
import { COMPILED, scriptOf } from "./program.ts";

const SEEDS = [1, 2, 3, 4, 5];
const AIM_SECONDS = 40;
/** More runs than a search for a bug has time for. */
const RUNS_MAX = 100_000;

const search = async ({ build }: Context, ...args: readonly (string | number)[]) => {
  return (await runJsonScript(
    scriptOf(build, "consensus-search"),
    args.map(String),
  )) as ConsensusSearch;
};

export const measureConsensus: Benchmark = async (context) => {
  const { build, smoke } = context;
  // Unlike its source, the compiled example finds `strategos` without the examples' packages.
  const example = join(build.root, COMPILED, "examples/consensus/small-raft.js");
  const { RAFT_BUGS } = (await import(pathToFileURL(example).href)) as typeof SmallRaft;
  const limit = smoke ? 1 : undefined;

  const bugs = new Map<string, ConsensusSearch[]>();
  const flaws = Object.keys(RAFT_FLAWS).filter((flaw) => flaw !== HARMLESS_FLAW);
  const planted = [
    ...Object.keys(RAFT_BUGS).map((name) => ["bug", name] as const),
    ...flaws.map((name) => ["flaw", name] as const),
  ];
  for (const [kind, bug] of planted.slice(0, limit)) {
    const searches = [];
    for (const seed of SEEDS.slice(0, limit))
      searches.push(await search(context, kind, bug, seed, limit ?? RUNS_MAX));
    bugs.set(bug, searches);
  }
  return raftBugTexts(bugs);
};

const row = (name: string, ...cells: readonly string[]): string =>
  `  ${name.padEnd(24)}${cells.map((cell) => cell.padStart(10)).join("")}`;

/** A search that misses its bug counts as infinitely long. */
const medianCost = (searches: readonly ConsensusSearch[], cost: "runs" | "searchSeconds"): number =>
  medianOf(searches.map((figures) => (figures.isFound ? figures[cost] : Infinity)));

const bugRow = (bug: string, searches: readonly ConsensusSearch[]): string => {
  const found = searches.filter(({ isFound }) => isFound);
  const runs = medianCost(searches, "runs");
  const shrinking = found.find((figures) => figures.shrinking !== null)?.shrinking;
  return row(
    bug,
    `${found.length} of ${searches.length}`,
    ...(runs === Infinity
      ? ["missed", "missed"]
      : [grouped(runs), figureText(medianCost(searches, "searchSeconds"), 1)]),
    ...(shrinking
      ? [figureText(shrinking.seconds, 1), `${shrinking.before}`, `${shrinking.after}`]
      : []),
  );
};

export const raftBugTexts = (bugs: ReadonlyMap<string, readonly ConsensusSearch[]>): string[] => {
  const seconds = [...bugs.values()].map((searches) => medianCost(searches, "searchSeconds"));
  return [
    "bugs of Raft, in CPU seconds: the median search, and the shrinking for the first seed:",
    row("", "found", "runs", "search", "shrinking", "faults", "left"),
    ...[...bugs].map(([bug, searches]) => bugRow(bug, searches)),
    aimText("CPU seconds to find the hardest bug", Math.max(...seconds), "at most", AIM_SECONDS),
  ];
};

export const soakConsensus: Benchmark = async ({ build, runs, smoke }) => {
  const args = ["--runs", `${runs}`, ...(smoke ? ["raft"] : [])];
  await runPrintingScript(scriptOf(build, "consensus-soak"), args);
  return [];
};
