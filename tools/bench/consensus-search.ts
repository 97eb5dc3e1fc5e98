/**
 * Searches one consensus test, and prints the figures as JSON: `consensus-search.js bug NAME SEED
 * RUNS` for a bug of the small Raft, or `consensus-search.js python FILE SEED RUNS`.
 */
import { existsSync } from "node:fs";
import { consensus, simulate } from "strategos/sim";
import { type RaftBug, smallRaft } from "../../examples/consensus/small-raft.ts";
import { cpuSeconds, descendantSeconds } from "./usage.ts";

export interface ConsensusSearch {
  readonly isFound: boolean;
  readonly runs: number;
  /** The CPU time from the start of the process to the end of the search's last run. */
  readonly searchSeconds: number;
  /** The CPU time after that: shrinking, confirmation and the trace. */
  readonly shrinkSeconds: number;
  /** The CPU time of stepped programs; null where there is no `/proc`. */
  readonly programSeconds: number | null;
  /** The faults, delays and reorderings of the violating run, before and after shrinking. */
  readonly before: number;
  readonly after: number;
}

/** The CPU seconds after which a bug counts as missed. */
const SECONDS_MAX = 120;

const [task, name = "", seed, runs] = process.argv.slice(2);
const world =
  task === "bug"
    ? smallRaft(name as RaftBug)
    : consensus({ program: ["python3", name], electionTimeout: 150 });

const limit = new AbortController();
let lastRunAt: number | undefined;
const { verdict, search, schedule, problem } = await simulate(world, {
  seed: Number(seed),
  runs: Number(runs),
  signal: limit.signal,
  onRuns() {
    lastRunAt = cpuSeconds();
    if (lastRunAt > SECONDS_MAX) limit.abort();
  },
});
if (problem !== null) throw new Error(problem.message);

const searchSeconds = lastRunAt ?? cpuSeconds();
const figures: ConsensusSearch = {
  isFound: verdict === "violated",
  runs: search.runs,
  searchSeconds,
  shrinkSeconds: cpuSeconds() - searchSeconds,
  programSeconds: existsSync("/proc/self") ? descendantSeconds() : null,
  before: schedule?.before ?? 0,
  after: schedule?.deviations.length ?? 0,
};
console.log(JSON.stringify(figures));
