/** Replays for longer the runs that were cut off with something pending (`cut-runs.ts`). */
import { tokenOf } from "../kernel/token.ts";
import { addWarning, findingOf, type RunCounts } from "./counts.ts";
import { type CutRun, pendingTimersIn, runsToProlong } from "./cut-runs.ts";
import { type RunResult, RunStopped, type Subject, untilStopped } from "./play.ts";
import { rerun } from "./replay.ts";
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
  const hasDuration = subjectOf(undefined).settings.duration !== null;
  for (const cut of runsToProlong(totals.cut, hasDuration)) {
    const subject = { ...subjectOf(cut.schedule.trial?.key), goesPast: undefined };
    const result = await untilStopped(rerun(subject, cut.schedule));
    if (result instanceof RunStopped) {
      totals.found = { kind: "stop", stopped: result.reason };
      return;
    }

    const found = findingOf(result);
    if (found === null) addHosts(totals, cut, result);
    if (hasDuration) continue;
    totals.found = found;
    if (found !== null) return;
    addUnreachedTimers(totals, cut, result);
  }
};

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

/** Users who set no `duration` expect every timer to fire, even after `unref`. */
const addUnreachedTimers = (totals: RunCounts, { end }: CutRun, { run }: RunResult): void => {
  for (const { task, since, machine } of pendingTimersIn(run))
    if (since <= end && task._idleTimeout > end)
      addWarning(totals, { kind: "unreached-timer", host: machine!.name, ms: task._idleTimeout });
};
