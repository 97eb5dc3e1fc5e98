/** Stops a simulation between two schedules: at its timeout, its memory limit or an interrupt. */
import { host } from "../../base/host/host.ts";
import { type Pacer, type StopReason, withDeadline } from "../../base/pacer.ts";

/**
 * Yields to the event loop, and begins another time slice. Returns why the simulation must stop, or
 * null if it may continue.
 */
export const pausedFor = async (
  pacer: Pacer,
  signal: AbortSignal | undefined,
): Promise<StopReason | null> => {
  await pacer.host.pause();
  pacer.begin();
  return signal?.aborted === true ? "interrupt" : pacer.exhausted(true);
};

/** The seconds after the timeout for which a violation is still shrunk and explained. */
const GRACE = 1;

/** Builds a counterexample. The searches that only improve it give up soon after the timeout. */
export const explainingWithin = <T>(secondsLeft: number, explain: () => T): T => {
  const end = host.now() + Math.max(0, secondsLeft) + GRACE;
  return withDeadline(() => host.now() >= end, explain);
};
