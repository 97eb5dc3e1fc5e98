/**
 * Searches one consensus test, and prints the figures as JSON: `consensus-search.js bug NAME SEED
 * RUNS` for a bug of the small Raft, or `flaw NAME ...` for one of the full Raft.
 * Only the violation of seed 1 is shrunk, since that takes longer than most searches.
 */
import { simulate } from "strategos/sim";
import type { RaftFlaw } from "../../examples/consensus/full-raft/flaws.ts";
import { flawedRaft } from "../../examples/consensus/full-raft/world.ts";
import { type RaftBug, smallRaft } from "../../examples/consensus/small-raft.ts";
import { cpuSeconds } from "./usage.ts";

export interface ConsensusSearch {
  readonly isFound: boolean;
  readonly runs: number;
  /** The CPU time from the start of the process to the end of the search's last run. */
  readonly searchSeconds: number;
  /** Null unless a violation was shrunk. */
  readonly shrinking: {
    /** The CPU time after the search: shrinking, confirmation and the trace. */
    readonly seconds: number;
    /** The faults, delays and reorderings of the violating run, before and after shrinking. */
    readonly before: number;
    readonly after: number;
  } | null;
}

/** The CPU seconds after which a bug counts as missed. */
const SECONDS_MAX = 120;

const [task, name = "", seed, runs] = process.argv.slice(2);
const WORLDS = {
  bug: () => smallRaft(name as RaftBug),
  flaw: () => flawedRaft(name as RaftFlaw),
};
const world = WORLDS[task as keyof typeof WORLDS]();
const shrinks = seed === "1";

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
  onViolation() {
    if (!shrinks) limit.abort();
  },
});
if (problem !== null) throw new Error(problem.message);

const searchSeconds = lastRunAt ?? cpuSeconds();
const figures: ConsensusSearch = {
  isFound: verdict === "violated",
  runs: search.runs,
  searchSeconds,
  shrinking:
    shrinks && schedule !== null
      ? {
          seconds: cpuSeconds() - searchSeconds,
          before: schedule.before,
          after: schedule.deviations.length,
        }
      : null,
};
console.log(JSON.stringify(figures));
