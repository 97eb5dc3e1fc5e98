/**
 * Drives a simulated run on Node's real event loop. Each step gets its own `setImmediate` callback.
 * Between two such callbacks, Node runs the step's `process.nextTick` callbacks and microtasks in
 * its usual order. The callbacks are queued in batches, within which Node polls no real I/O.
 */
import process from "node:process";
import timers from "node:timers";
import { currentIncarnation, enter, ownerOf, reportStranded, within } from "./context.ts";
import { raise } from "./lifecycle.ts";
import type { Run } from "./interfaces.ts";

/** The real function, saved before the simulator's patches or a test's fake timers replace it. */
const { setImmediate } = timers;
// oxlint-disable-next-line unbound-method
const { nextTick } = process;

/**
 * How many `setImmediate` callbacks, one per simulated step, are queued at once. Most runs are
 * short, so batches start at `first` and double up to `last`. After a wait for a real server they
 * start again at `resumed`.
 */
const BATCH = { resumed: 4, first: 16, last: 128 };

/**
 * A heartbeat for the watchdog thread, in shared memory. It changes with each step, and is 0
 * between batches of steps. So a nonzero value that stops changing reveals a step that never ends.
 */
export const stepBeat = new Int32Array(new SharedArrayBuffer(4));
let beats = 0;

/**
 * True while a simulated step that threw an uncaught exception is still finishing. Normally each of
 * the driver's `setImmediate` callbacks starts a step. But after such an exception, Node runs the
 * next of these callbacks before the failed step's remaining `process.nextTick` callbacks. That
 * `setImmediate` callback must therefore only clear this flag, and start no step.
 */
let isDraining = false;

let queue: Promise<unknown> = Promise.resolve();

/** Does some work while no run is in progress, after all runs and work that were queued earlier. */
export const betweenRuns = <T>(work: () => T | Promise<T>): Promise<T> => {
  const done = queue.then(work);
  queue = done.catch(() => {});
  return done;
};

/**
 * Calls `step` until it returns false. Runs of concurrent searches execute one after another.
 * @param step its first call may set up the run.
 */
export const drive = (run: Run, step: () => boolean): Promise<void> =>
  betweenRuns(() => driveAlone(run, step));

const driveAlone = (run: Run, step: () => boolean): Promise<void> =>
  new Promise((resolve, reject) => {
    let isOver = false;

    const takeStep = (): void => {
      if (isDraining) {
        isDraining = false;
        return;
      }

      enter(null);
      if (isOver || run.isSuspended) return;

      beats = (beats % 2 ** 30) + 1;
      stepBeat[0] = beats;
      try {
        isOver = !step();
      } catch (error) {
        isOver = true;
        enter(null);
        reject(error);
      }
    };

    // Each step runs in a `process.nextTick` callback, since the watchdog may terminate an endless
    // step. Node's `nextTick` queue survives such a termination, but its `setImmediate` queue does
    // not.
    const takeStepInTick = (): void =>
      isOver || run.isSuspended ? takeStep() : nextTick(takeStep);

    const queueBatch = (size: number): void => {
      if (isDraining) {
        isDraining = false;
        // The failed step's host is still current, and must not own this callback.
        return void within(null, () => setImmediate(queueBatch, size));
      }

      enter(null);
      stepBeat[0] = 0;
      if (isOver) return resolve(endRun(run));
      if (run.isSuspended)
        return void workOutside(run).then(() => queueBatch(BATCH.resumed), reject);

      for (let count = 0; count < size; count++) setImmediate(takeStepInTick);
      setImmediate(queueBatch, Math.min(2 * size, BATCH.last));
    };

    queueBatch(BATCH.first);
  });

/**
 * Calls the listeners for a run's end. It is asynchronous so that a listener that throws fails the
 * search, which would otherwise hang.
 */
const endRun = async (run: Run): Promise<void> => {
  for (const listener of run.onEnd) listener();
  reportStranded(run);
};

/**
 * Does the real work that a suspended run waits for, such as a query to a real server. No step is
 * queued meanwhile, so the callbacks of real I/O are attributed to no host.
 */
const workOutside = async ({ outside }: Run): Promise<void> => {
  for (const work of outside) await work();
  outside.length = 0;
};

/**
 * Passes each uncaught error of simulated code to the simulated process that threw it, and hides it
 * from the listeners of a test runner. Returns the function that restores those listeners.
 */
export const catchErrors = (): (() => void) => {
  const exceptions = process.rawListeners("uncaughtException");
  const rejections = process.rawListeners("unhandledRejection");
  const forward = (
    listeners: readonly Function[],
    error: unknown,
    originOrPromise: unknown,
  ): void => {
    if (listeners.length === 0) throw error;
    for (const listener of listeners) Reflect.apply(listener, process, [error, originOrPromise]);
  };

  const onException = (error: unknown, origin: string): void => {
    const incarnation = currentIncarnation();
    if (incarnation === null) return forward(exceptions, error, origin);
    isDraining = true;
    raise(incarnation, error, false);
  };
  const onRejection = (error: unknown, promise: Promise<unknown>): void => {
    const incarnation = ownerOf(promise);
    if (incarnation === null) forward(rejections, error, promise);
    else raise(incarnation, error, true);
  };

  const events: NodeJS.EventEmitter = process;
  events.removeAllListeners("uncaughtException").on("uncaughtException", onException);
  events.removeAllListeners("unhandledRejection").on("unhandledRejection", onRejection);

  return () => {
    events.off("uncaughtException", onException).off("unhandledRejection", onRejection);
    for (const listener of exceptions) events.on("uncaughtException", listener as () => void);
    for (const listener of rejections) events.on("unhandledRejection", listener as () => void);
  };
};
