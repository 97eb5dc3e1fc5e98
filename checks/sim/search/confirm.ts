/** Turns a violation that the search has seen into one that a report can show. */
import type { RunSchedule } from "../kernel/choices.ts";
import { currentFailure } from "../world/failures.ts";
import { type Finding, findingOf } from "./counts.ts";
import type { RunResult, Subject } from "./play.ts";
import { diagnoseNondeterminism, lowerTokenVersion, rerun, rerunAndCompare } from "./replay.ts";
import { shrink } from "./shrink.ts";
import { withGrace } from "./stopping.ts";

export interface ConfirmedViolation {
  /** The failing run, with its log. */
  readonly traced: RunResult;
  /** Its schedule after shrinking. */
  readonly schedule: RunSchedule;
  /** The schedule as the search first found it. */
  readonly found: RunSchedule;
}

interface SeenViolation {
  readonly schedule: RunSchedule;
  readonly property: string;
  /** If given, shrinking keeps this very failure, and not only its property. */
  readonly key?: string;
}

/**
 * Shrinks a violating run and records its trace. A violation counts only if it recurs in a rerun
 * that detects the use of real (unsimulated) resources, since these could be its true cause.
 * Otherwise the result is the problem that the rerun shows.
 * @param isReplay whether the user gave the schedule, which then keeps its deviations and version.
 * @throws RunStopped after a timeout or an interrupt, once the extra time for reruns is over too.
 */
export const confirmViolation = async (
  searched: Subject,
  { schedule: found, property, key }: SeenViolation,
  isReplay = false,
): Promise<ConfirmedViolation | Finding> => {
  const isSameFailure = (result: RunResult): boolean =>
    result.property === property &&
    (key === undefined || currentFailure(result.run, property).key === key);

  // Shrinking may change how many other failures precede this one.
  const goesPast = found.past && key !== undefined ? { until: key } : undefined;
  const minimal = isReplay ? found : await shrink({ ...searched, goesPast }, found, isSameFailure);

  const subject = { ...searched, goesPast: undefined, stopped: withGrace(searched.stopped) };
  const traced = await rerun({ ...subject, goesPast, explained: property }, minimal, "traced");
  if (traced.run.problem !== null) return findingOf(traced)!;

  const replayed = { ...minimal, past: traced.schedule.past };
  if (!isSameFailure(traced) || !(await rerunAndCompare(subject, replayed, traced)))
    return diagnoseNondeterminism(subject, replayed, traced);

  const schedule = isReplay ? traced.schedule : await lowerTokenVersion(subject, traced);
  return { traced, schedule, found };
};
