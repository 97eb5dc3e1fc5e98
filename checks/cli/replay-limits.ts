/** Stops the search of a replay at `--timeout` or Ctrl-C, and says why a search gave up. */
import type { Followed } from "../analyses/simulate/follow.ts";
import { withDeadline } from "../base/deadline.ts";
import { host } from "../base/host/host.ts";
import { shared } from "../base/host/watchdog.ts";
import { onInterrupt } from "../io/process/interrupt.ts";
import { stopText } from "../reports/check/stop-text.ts";
import { TOO_MANY_FOLLOW } from "../semantics/traces/lasso-check.ts";

export interface ReplayLimits {
  readonly timeout?: number;
}

type Stop = NonNullable<Followed["stopped"]>;

/** @param replay is given a function that returns why a search for a goal has given up. */
export const withinLimits = async <T>(
  { timeout = Infinity }: ReplayLimits,
  replay: (whyStopped: () => Stop) => T,
): Promise<T> => {
  const { signal, stopListening } = onInterrupt();
  const since = host.now();
  // The replay blocks the event loop, so only the thread that receives Ctrl-C can tell of it.
  const isInterrupted = (): boolean => signal.aborted || Atomics.load(shared.interrupted, 0) === 1;
  let stopped: Stop = "states";
  const isLate = (): boolean => {
    if (isInterrupted()) stopped = "interrupt";
    else if (host.now() - since >= timeout) stopped = "time";
    return stopped !== "states";
  };
  await host.pause();
  try {
    return withDeadline(isLate, () => replay(() => stopped));
  } finally {
    // Without a listener, the notice of Ctrl-C would end the process before it has printed.
    if (!isInterrupted()) stopListening();
  }
};

export const gaveUpText = (stopped: Stop, limits: ReplayLimits): string =>
  stopped === "states"
    ? `the search for the goal gave up: ${TOO_MANY_FOLLOW}`
    : `the search for the goal was stopped by ${stopText({ stopped, memoryLimit: null }, limits)}`;
