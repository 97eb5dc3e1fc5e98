/**
 * Settles what the runs of a search have left pending. Periodic timers keep a system busy for ever,
 * so each run is cut off somewhere: perhaps before a forgotten timer fires, or while a host polls
 * for something that never comes. To prolong every run would make the search several times slower.
 * So the search notes the first runs that leave each timer or host pending, and replays only those
 * for longer, without further faults or delays.
 */
import { distinctBy, range } from "../../base/collections.ts";
import { Timer } from "../builtins/timers.ts";
import type { RunSchedule } from "../kernel/choices.ts";
import type { Run, SimEvent } from "../kernel/interfaces.ts";
import { MAX_DURATION } from "../kernel/scheduler.ts";
import { tokenOf } from "../kernel/token.ts";
import type { RunResult } from "./play.ts";
import { eventsLeftIn, unfinishedHostsIn } from "./unfinished-hosts.ts";

/** A prolonged run lasts this many times as long as it takes to reach its pending timers. */
const FACTOR = 4;
/** Whether a late retry does harm depends on where a fault has struck, so it gets several runs. */
const RUNS_PER_KEY: Readonly<Record<string, number>> = { host: 3, timer: 1, retry: 8 };
const MAX_RUNS = 16;

/** A run that was cut off with something pending. */
export interface CutRun {
  /** Replays the run, and prolongs it. */
  readonly schedule: RunSchedule;
  /** The virtual time at which the run was cut off. */
  readonly end: number;
  /** The virtual time at which the last of its timers is due, or else `end`. */
  readonly lastDue: number;
}

/** For each timer or host, the first runs that have left it pending. */
export type CutRuns = Map<string, readonly CutRun[]>;

export const pendingTimersIn = (run: Run) =>
  eventsLeftIn(run).filter(
    (event): event is SimEvent & { readonly task: Timer } =>
      event.task instanceof Timer && event.incarnation !== null,
  );

/** Timers count as one if they have the same host and code, and about the same length. */
const keyOf = ({ machine, task }: ReturnType<typeof pendingTimersIn>[number], end: number) => {
  const kind = !task.repeats && task._idleTimeout > end ? "retry" : "timer";
  const length = Math.ceil(Math.log2(task.duration ?? 1));
  return `${kind} ${machine!.name} ${length} ${String(task._onTimeout)}`;
};

export const addCutRuns = (known: CutRuns, key: string, runs: readonly CutRun[]): void => {
  const limit = RUNS_PER_KEY[key.slice(0, key.indexOf(" "))];
  known.set(key, [...(known.get(key) ?? []), ...runs].slice(0, limit));
};

/** Notes a run if it was cut off. A consensus test has its own rules for the end of a run. */
export const noteIfCut = (known: CutRuns, result: RunResult): void => {
  const { run, stage } = result;
  if (run.queue.peek() === undefined || stage.consensus || stage.isOver) return;
  if (result.property !== null) return;

  const timers = pendingTimersIn(run);
  const lastDue = timers.reduce(
    (last, { due }) => (due - run.now <= MAX_DURATION ? Math.max(last, due) : last),
    run.now,
  );
  const { seed, deviations, version, trial } = result.schedule;
  const until = Math.max(1, Math.ceil(FACTOR * lastDue));
  const schedule = { seed, deviations, version, ...(trial && { trial }), until };

  const hosts = unfinishedHostsIn(result).map(({ name }) => `host ${name}`);
  for (const key of [...timers.map((timer) => keyOf(timer, run.now)), ...hosts])
    addCutRuns(known, key, [{ schedule, end: run.now, lastDue }]);
};

/** @param hasDuration whether the user has set the `duration`, which then bounds the timers. */
export const runsToProlong = (known: CutRuns, hasDuration: boolean): readonly CutRun[] => {
  const lists = [...known].flatMap(([key, cut]) =>
    hasDuration && !key.startsWith("host ") ? [] : [cut],
  );
  // Each timer and host gets its first run before any gets a second.
  const runs = range(MAX_RUNS).flatMap((rank) => lists.flatMap((cut) => cut[rank] ?? []));
  return distinctBy(runs, ({ schedule }) => tokenOf(schedule)).slice(0, MAX_RUNS);
};
