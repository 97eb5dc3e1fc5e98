/**
 * Runs code between two `await`s of other code, without changing the order of its ticks
 * (`process.nextTick` callbacks) and microtasks. Conformance checks use this to deliver a second
 * event while the first is being handled.
 *
 * A *turn* runs the callbacks that were in the tick queue or the microtask queue when it began, so
 * it takes each async function past one `await` of a settled promise.
 */
import { createHook } from "node:async_hooks";
import process from "node:process";
import v8 from "node:v8";

/** The real function, saved before the simulator's patches or a test's fake timers replace it. */
const enqueue = queueMicrotask;
// oxlint-disable-next-line unbound-method
const { nextTick } = process;

/**
 * Calls `start`, and calls `run` after `turns` passes over the `process.nextTick` or microtask
 * queue, or earlier if both are empty. A pass takes an async function past one `await` of a settled
 * promise. With 0 turns, `run` is called synchronously.
 */
export const afterTurns = (start: () => void, turns: number, run: () => void): void => {
  if (turns > 0) return followTurns(start, turns, run);
  start();
  run();
};

/**
 * Calls `start`, and counts the passes over the `process.nextTick` and microtask queues until both
 * are empty. A pass runs the callbacks that were queued when it began.
 */
export const countTurns = (start: () => void, onCount: (turns: number) => void): void =>
  followTurns(start, Infinity, onCount);

/**
 * Calls `start`, and counts passes over the `process.nextTick` and microtask queues. One pass
 * (turn) takes an async function past one `await` of a settled promise. Calls `onEnd` after
 * `maxTurns` passes, or when both queues are empty.
 *
 * To count, it keeps queuing a marker callback, and adds a pass whenever other callbacks have run
 * before the marker. Call it only from a `process.nextTick` callback, where all simulator steps
 * run.
 */
const followTurns = (start: () => void, maxTurns: number, onEnd: (turns: number) => void): void => {
  /**
   * The resource type of each pending `process.nextTick` or `queueMicrotask` callback, by async id.
   */
  const pending = new Map<number, string>();
  let turns = 0;
  let hasRun = false;
  let isQueuingMarker = false;

  const stopPromiseHook = v8.promiseHooks.onBefore(() => (hasRun = true)) as () => void;
  const hook = createHook({
    init: (id, type) => {
      if (!isQueuingMarker && (type === "TickObject" || type === "Microtask"))
        pending.set(id, type);
    },
    before: (id) => {
      if (pending.delete(id)) hasRun = true;
    },
  }).enable();

  const onMarker = (isInTick: boolean): void => {
    if (hasRun) turns++;
    // Put the next marker callback into the queue that Node will run next. Node empties the
    // `process.nextTick` queue before it turns to microtasks, and empties the microtask queue
    // before it turns back.
    const isTickNext = (isInTick || !hasRun) && [...pending.values()].includes("TickObject");
    if (turns === maxTurns || !(isInTick || hasRun || isTickNext)) {
      stopPromiseHook();
      hook.disable();
      return onEnd(turns);
    }

    hasRun = false;
    isQueuingMarker = true;
    (isTickNext ? nextTick : enqueue)(() => onMarker(isTickNext));
    isQueuingMarker = false;
  };

  start();
  onMarker(true);
};
