/** Measures `consensus`: how soon it finds classic bugs of Raft, and that it raises no false alarm. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { grouped } from "../../checks/base/text.ts";
import type * as SmallRaft from "../../examples/consensus/small-raft.ts";
import {
  aimText,
  type Benchmark,
  type Context,
  figureText,
  medianOf,
  showProgress,
} from "./benchmark.ts";
import { run, runJsonScript, runScript } from "./command.ts";
import type { ConsensusSearch } from "./consensus-search.ts";
import { COMPILED, scriptOf } from "./program.ts";

const SEEDS = [1, 2, 3, 4, 5];
const AIM_SECONDS = 40;
/** More runs than a search for a bug has time for. */
const RUNS_MAX = 100_000;
const PYTHON_RUNS = 200;

const search = async ({ build }: Context, ...args: readonly (string | number)[]) => {
  showProgress(args.join(" "));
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
  for (const bug of Object.keys(RAFT_BUGS).slice(0, limit)) {
    const searches = [];
    for (const seed of SEEDS.slice(0, limit))
      searches.push(await search(context, "bug", bug, seed, limit ?? RUNS_MAX));
    bugs.set(bug, searches);
  }
  return [...raftBugTexts(bugs), await measurePython(context)];
};

const measurePython = async (context: Context): Promise<string> => {
  if ((await run("python3", ["--version"])).status !== 0) return "Raft in Python: no python3";

  const file = join(context.build.root, "checks/templates/python/raft_node.py");
  const figures = await search(context, "python", file, 1, context.smoke ? 1 : PYTHON_RUNS);
  const { isFound, runs, searchSeconds, programSeconds } = figures;
  if (isFound) throw new Error("the Raft in Python violates the contract");

  const rate = runs / (searchSeconds + (programSeconds ?? NaN));
  return `Raft in Python: ${figureText(rate, 1)} runs in a CPU second of both processes`;
};

const row = (name: string, ...cells: readonly string[]): string =>
  `  ${name.padEnd(24)}${cells.map((cell) => cell.padStart(10)).join("")}`;

/** A search that misses its bug counts as infinitely long. */
const medianCost = (searches: readonly ConsensusSearch[], cost: "runs" | "searchSeconds"): number =>
  medianOf(searches.map((figures) => (figures.isFound ? figures[cost] : Infinity)));

const bugRow = (bug: string, searches: readonly ConsensusSearch[]): string => {
  const found = searches.filter(({ isFound }) => isFound);
  const runs = medianCost(searches, "runs");
  return row(
    bug,
    `${found.length} of ${searches.length}`,
    ...(runs === Infinity
      ? ["missed", "missed"]
      : [grouped(runs), figureText(medianCost(searches, "searchSeconds"), 1)]),
    figureText(medianOf(found.map(({ shrinkSeconds }) => shrinkSeconds)), 1),
    figureText(medianOf(found.map(({ before }) => before)), 0),
    figureText(medianOf(found.map(({ after }) => after)), 0),
  );
};

export const raftBugTexts = (bugs: ReadonlyMap<string, readonly ConsensusSearch[]>): string[] => {
  const seconds = [...bugs.values()].map((searches) => medianCost(searches, "searchSeconds"));
  return [
    "bugs of a small Raft, as medians of the seeds, in CPU seconds:",
    row("", "found", "runs", "search", "shrinking", "faults", "left"),
    ...[...bugs].map(([bug, searches]) => bugRow(bug, searches)),
    aimText("CPU seconds to find the hardest bug", Math.max(...seconds), "at most", AIM_SECONDS),
  ];
};

export const soakConsensus: Benchmark = async ({ build, runs, smoke }) => {
  const args = ["--runs", `${runs}`, ...(smoke ? ["raft"] : [])];
  await runScript(scriptOf(build, "consensus-soak"), args, {
    onOutput: (text) => process.stdout.write(text),
  });
  return [];
};
