/** How the timeout or an interrupt ends a search in the middle of a run. */
import { clearInterval, setInterval } from "node:timers";
import { type Cancellation, cancellationBy } from "../../base/pacer.ts";

/** Returns why the search must stop, or null. */
export type StopCheck = () => Cancellation | null;

/**
 * The extra seconds, after a timeout or an interrupt, in which the simulator may rerun a violation
 * that it has already found, to confirm it and record its trace.
 */
const GRACE_SECONDS = 5;
const POLL_INTERVAL_MS = 50;

/** Returns a check that reports a stop only `GRACE_SECONDS` and `extraSeconds` after `stopped` does. */
export const withGrace = (stopped: StopCheck, extraSeconds = 0): StopCheck => {
  let graceEnded: StopCheck | undefined;

  return () => {
    const reason = stopped();
    if (reason === null) return null;
    graceEnded ??= cancellationBy({ timeout: GRACE_SECONDS + extraSeconds });
    return graceEnded() === null ? null : reason;
  };
};

/**
 * Runs `work` with an `AbortSignal`. A timer polls `stopped`, and aborts the signal at the search's
 * timeout or at an interrupt.
 */
export const withStopSignal = async <T>(
  stopped: StopCheck,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> => {
  const controller = new AbortController();
  const timer = setInterval(() => stopped() !== null && controller.abort(), POLL_INTERVAL_MS);

  try {
    return await work(controller.signal);
  } finally {
    clearInterval(timer);
  }
};
