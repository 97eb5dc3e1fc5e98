/** The caveats about the timers that are longer than the runs of a search. */
import { Timer } from "../builtins/timers.ts";
import { worldCaveatText, type WorldAssumption } from "../kernel/caveats.ts";
import { distantTimersOf } from "../kernel/distant-timers.ts";
import type { Run, SimEvent } from "../kernel/interfaces.ts";
import { addWarning, type RunCounts } from "./counts.ts";
import { type CutRun, pendingTimersIn } from "./cut-runs.ts";

const detailsOf = ({ machine, task }: SimEvent) => ({ host: machine!.name, ms: task.duration! });

const codeOf = ({ task }: SimEvent): string => String(task instanceof Timer && task._onTimeout);

/**
 * Whether a pending timer only repeats one that has fired, with the same code and about the same
 * length. The first period of a job may be much shorter, if it lasts until midnight.
 */
const repeats = (timer: SimEvent, fired: SimEvent, isFirst: boolean): boolean => {
  const ratio = timer.task.duration! / (fired.task.duration ?? Infinity);
  const isSimilar = ratio >= 0.5 && (isFirst || ratio <= 2);
  return isSimilar && timer.machine === fired.machine && codeOf(timer) === codeOf(fired);
};

/**
 * Adds what a prolonged run leaves untested. Users who set no `duration` expect every timer to fire,
 * even after `unref`. The I/O of one host's job is a bound, but the jobs of several hosts could race.
 */
export const addLongTimers = (totals: RunCounts, { end }: CutRun, run: Run): void => {
  const { fired, misled, sources, withIo } = distantTimersOf(run);
  const isDistant = (event: SimEvent): boolean => sources.get(event.id) === event;
  const isUnreached = (timer: SimEvent): boolean => {
    const { id, since, task } = timer;
    if (since <= end) return (task.duration ?? 0) > end;
    const isFollowUp = task.duration !== undefined && sources.has(id);
    return isFollowUp && !fired.some((other) => repeats(timer, other, isDistant(other)));
  };

  for (const timer of [...pendingTimersIn(run).filter(isUnreached), ...misled])
    addWarning(totals, { kind: "unreached-timer", ...detailsOf(timer) });
  const racing = new Set([...withIo].map(({ machine }) => machine)).size > 1 ? [...withIo] : [];
  for (const timer of racing)
    addWarning(totals, { kind: "unreached-timer", ...detailsOf(timer), hasIo: true });
  for (const timer of fired.filter((event) => isDistant(event) && !racing.includes(event))) {
    const assumption = { kind: "distant-timer", ...detailsOf(timer) } as const;
    totals.assumptions.set(worldCaveatText(assumption), assumption);
  }
};

/** Names the timers that outlast all runs of a consensus test, which has no prolonged runs. */
export const unfiredTimerAssumptions = (totals: RunCounts): readonly WorldAssumption[] => {
  const lengths = [...totals.longTimers].filter((ms) => ms > totals.longestRun);
  if (lengths.length === 0) return [];
  const shortest = lengths.reduce((a, b) => Math.min(a, b));
  return [{ kind: "unfired-timers", ms: shortest, hasLonger: lengths.length > 1 }];
};
