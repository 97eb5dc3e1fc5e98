/** Places code between the turns of the microtask queue, without changing the order of the rest. */
import { promiseHooks } from "node:v8";

/** Taken before any patch or fake timer replaces it. */
const enqueue = queueMicrotask;

/**
 * Calls a function after some turns, or at once for 0. A turn runs the microtasks that were queued
 * when it began, so it takes each async function past one `await` of a settled promise.
 */
export const afterTurns = (turns: number, run: () => void): void =>
  turns === 0 ? run() : enqueue(() => afterTurns(turns - 1, run));

/** Counts the turns from now until one runs no continuation of a promise. */
export const countTurns = (onCount: (turns: number) => void): void => {
  let hasRun = false;
  const stop = promiseHooks.onBefore(() => (hasRun = true)) as () => void;
  const next = (turns: number): void => {
    if (!hasRun) {
      stop();
      return onCount(turns);
    }
    hasRun = false;
    enqueue(() => next(turns + 1));
  };
  enqueue(() => next(0));
};
