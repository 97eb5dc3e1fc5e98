/** Replays for longer the runs that were cut off with something pending (`cut-runs.ts`). */
import { distantTimersOf } from "../kernel/distant-timers.ts";
import { tokenOf } from "../kernel/token.ts";
import { addErrors, addWarning, findingOf, type RunCounts } from "./counts.ts";
import { type CutRun, runsToProlong } from "./cut-runs.ts";
import { addLongTimers } from "./long-timers.ts";
import { type RunResult, RunStopped, type Subject, untilStopped } from "./play.ts";
import { rerun } from "./replay.ts";
import { errorRuleOf } from "./settings.ts";
import { unfinishedHostsIn, workingHostsIn } from "./unfinished-hosts.ts";

/**
 * Adds to the totals what the prolonged runs show: a violation, a timer that is out of reach, and
 * which hosts finish. A `duration` is the user's bound, so with one, only the hosts count.
 * @param subjectOf returns the subject for a pair or retry of `w.races`, or for the whole world.
 */
export const prolongCutRuns = async (
  totals: RunCounts,
  subjectOf: (trial: string | undefined) => Subject,
): Promise<void> => {
  const { settings } = subjectOf(undefined);
  const hasDuration = settings.duration !== null;
  const undone = new Set<string>();
  for (const cut of runsToProlong(totals.cut, hasDuration)) {
    const subject = { ...subjectOf(cut.schedule.trial?.key), goesPast: errorRuleOf(settings) };
    const result = await untilStopped(prolong(subject, cut));
    if (result instanceof RunStopped) {
      totals.found = { kind: "stop", stopped: result.reason };
      return;
    }

    const goal = hasDuration ? null : undoneGoalIn(result);
    if (goal !== null && !undone.has(goal)) {
      undone.add(goal);
      addWarning(totals, { kind: "undone-goal", property: goal, token: tokenOf(result.schedule) });
    }

    const found = goal === null ? findingOf(result) : null;
    if (found === null) addHosts(totals, cut, result);
    if (hasDuration) continue;
    totals.found = found;
    addErrors(totals, result);
    if (found !== null) return;
    addLongTimers(totals, cut, result.run);
  }
};

/**
 * The `eventually` property that has held at the usual end of a prolonged run, and no longer does.
 * That is no violation, since a correct clean-up also removes what a goal may look for.
 */
const undoneGoalIn = ({ stage, property }: RunResult): string | null =>
  stage.properties.selected.some(({ name, kind }) => name === property && kind === "eventually")
    ? property
    : null;

/**
 * Returns the prolonged run. A failure after a skip to a distant timer counts only if the skip alone
 * does not cause one. If it does, the timer fires early instead. A failure may then be due to the
 * wrong time, so a run that leaves the timer unreached takes its place.
 */
const prolong = async (subject: Subject, { schedule }: CutRun): Promise<RunResult> => {
  const result = await rerun(subject, schedule);
  if (!distantTimersOf(result.run).hasSkipped || !hasAnyFailure(result)) return result;
  if (!hasAnyFailure(await rerun({ ...subject, distantTimers: "control" }, schedule)))
    return result;

  const early = await rerun({ ...subject, distantTimers: "early" }, schedule);
  return hasAnyFailure(early) ? rerun({ ...subject, distantTimers: "none" }, schedule) : early;
};

const hasAnyFailure = (result: RunResult): boolean =>
  findingOf(result) !== null ||
  result.property !== null ||
  result.stage.properties.skipped.list.length > 0;

const addHosts = (totals: RunCounts, { lastDue }: CutRun, result: RunResult): void => {
  const { run, stage, schedule } = result;
  for (const { name, hasFinished } of stage.hosts) if (hasFinished) totals.finishedLate.add(name);

  // The limit on steps may have ended the run before a timeout that would resume the host.
  if (run.now < lastDue) return;
  const working = workingHostsIn(result);
  for (const { name } of unfinishedHostsIn(result))
    if (working.includes(name) && !totals.busyForEver.has(name))
      totals.busyForEver.set(name, tokenOf(schedule));
};
