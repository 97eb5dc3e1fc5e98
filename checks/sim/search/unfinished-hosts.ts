/**
 * Tells whether the function of a host that has not returned at the end of a run hangs, or is still
 * at work. Heartbeats keep a run going in both cases, so pending events alone do not show that.
 */
import { Timer } from "../builtins/timers.ts";
import type { Machine, Run, SimEvent } from "../kernel/interfaces.ts";
import type { RunResult } from "./play.ts";

/**
 * The events that would have run if a run had not ended. The kernel's `isLive` cannot tell, since the
 * end of a run marks all its processes as dead.
 */
export const eventsLeftIn = (run: Run): readonly SimEvent[] =>
  run.queue.pending.filter(
    ({ isCancelled, incarnation }) =>
      !isCancelled && (incarnation === null || incarnation.machine.incarnation === incarnation),
  );

const isInterval = ({ task }: SimEvent): boolean => task instanceof Timer && task.repeats;

/**
 * Whether nothing is likely to resume a host's function. Either no event is pending, or the function
 * has stood still through the last quarter of the run, free of faults and delays, and what is
 * pending only repeats what has happened meanwhile.
 */
const isStuck = (run: Run, { resumedAt }: Machine): boolean => {
  const end = run.queue.peek()?.due;
  if (end === undefined) return true;

  const idleSince = Math.max(resumedAt, run.quietAt);
  const idle = end - idleSince;
  const isRoutine = (event: SimEvent): boolean =>
    event.machine !== null &&
    event.since > idleSince &&
    (isInterval(event) || event.due - event.since <= idle / 4);
  return idle >= end / 4 && eventsLeftIn(run).every(isRoutine);
};

/**
 * The hosts whose function ought to return, and has not at the end of a run. There are none in a
 * consensus test, which has its own property of progress.
 */
export const unfinishedHostsIn = ({ run, stage }: RunResult): readonly Machine[] => {
  if (stage.consensus || run.uncaught) return [];
  if (stage.isOver && run.queue.peek()) return [];
  return stage.hosts.filter((host) => host.incarnation && host.hasStarted && !host.hasFinished);
};

/** The unfinished hosts that nothing is likely to resume. */
export const hungHostsIn = (result: RunResult): readonly string[] =>
  unfinishedHostsIn(result).flatMap((host) => (isStuck(result.run, host) ? host.name : []));

/**
 * The hosts whose function is still at work at the end of a run, as a worker's loop is. Any loop
 * whose period fits into the run is resumed in its second half. A run that is over early, as that of
 * `w.races` is, may end within the first period.
 */
export const workingHostsIn = ({ run, stage }: RunResult): readonly string[] => {
  const awaited = eventsLeftIn(run).filter((event) => !isInterval(event));
  const isWorking = (host: Machine): boolean =>
    (stage.isOver && awaited.some(({ machine }) => machine === host)) ||
    (host.resumedAt > run.now / 2 && !isStuck(run, host));
  return stage.hosts.filter((host) => host.incarnation && isWorking(host)).map(({ name }) => name);
};
