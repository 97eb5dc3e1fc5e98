/**
 * Ends a step that is in an infinite loop, whether synchronous or a chain of promises or ticks. No
 * timer fires during such a loop, so a second thread watches the steps and interrupts this thread.
 * The search then reports the world as invalid, with the source line of the loop.
 */
import { createRequire } from "node:module";
import process from "node:process";
import { threadId } from "node:worker_threads";
import { throwLocation } from "../../base/host/host.ts";
import { startThread } from "../../base/host/helper-thread.ts";
import { clearAsyncContexts } from "../../base/host/watchdog/async-contexts.ts";
import { createWatched, SIGNALS, watch } from "../../base/host/watchdog/programs.ts";
import { currentIncarnation, within } from "../kernel/context.ts";
import { stepBeat } from "../kernel/driver.ts";
import { raiseEndlessStep } from "../kernel/lifecycle.ts";
import { deepStack } from "../kernel/log.ts";
import type { Patches } from "../kernel/patch.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { suspendAudit } from "./audit.ts";

/** The default of `stepTimeout`, in CPU seconds. */
export const STEP_TIMEOUT = 10;
const NOT_ENDED = "a step has not ended";

/**
 * The name of the global symbol under which the watchdog thread finds the interrupt handler. It
 * includes this file's URL, so that two copies of the package do not collide.
 */
const HANDLER = `the watchdog of ${import.meta.url}`;
const watched = createWatched(stepBeat, HANDLER);
const { limit, handshake } = watched;
let isStarted = false;

/** Raises the time limit of a step to `seconds` of CPU. Concurrent searches share the highest. */
export const raiseStepLimit = (seconds: number): void => {
  const ms = Math.min(Math.ceil(seconds * 1000), 2 ** 31 - 1);
  Atomics.store(limit, 0, Math.max(ms, Atomics.load(limit, 0)));
  Atomics.notify(limit, 0);
};

/** Sets the time limit of a step to `seconds` for one run. Returns the function that undoes that. */
export const lowerStepLimit = (seconds: number): (() => void) => {
  const before = Atomics.exchange(limit, 0, Math.ceil(seconds * 1000));
  return () => raiseStepLimit(before / 1000);
};

/** The current time limit of a step, in ms. */
export const stepLimit = (): number => Atomics.load(limit, 0);

/** The error of a step that waits too long for something outside the simulation. */
export class UnendedStep extends Error {
  constructor(cause: string) {
    super(
      `${NOT_ENDED} after ${stepLimit() / 1000} s, since ${cause}: if it is only slow, raise \`stepTimeout\``,
    );
  }
}

export const installWatchdog = (patches: Patches): void => {
  if (!isStarted) startThread(watch, watched);
  isStarted = true;

  /**
   * The simulated process that the watchdog terminated last. It is blamed for a loop that runs
   * outside of all hosts. That happens if the process had started two endless chains of
   * `process.nextTick` callbacks, and the termination ended only one.
   */
  let stopped: Incarnation | null = null;
  /** The latest stack trace of the looping step that includes a line of the user's code. */
  let located: Error | null = null;

  /**
   * The watchdog thread calls this on the blocked thread, through V8's inspector, and waits for an
   * answer in the shared integer `handshake`. After `declined` it tries again. After `ready` it
   * terminates the running code.
   * @param beat the sequence number of the step that has taken too long.
   * @param isLastAttempt whether to agree even at an unsafe point, or without a source line.
   */
  const onInterrupt = (beat: number, isLastAttempt: boolean): void => {
    const incarnation = currentIncarnation() ?? stopped;
    if (incarnation === null || stepBeat[0] !== beat || isDebugged()) return decline();

    suspendAudit();
    const stack = deepStack();
    const isSafe = within(null, () => canTerminate(stack.stack));
    if (within(null, () => throwLocation(stack)) !== null) located = stack;
    if (!isLastAttempt && !(isSafe && located !== null)) return decline();

    stopped = incarnation;
    stop(incarnation, located ?? stack);
    located = null;
    // Agree to the termination, and block until the watchdog thread has queued it. Otherwise the
    // looping code could move on to a point where terminating it is unsafe.
    Atomics.store(handshake, 0, SIGNALS.ready);
    within(null, () => Atomics.wait(handshake, 0, SIGNALS.ready));
  };

  patches.set(globalThis, Symbol.for(HANDLER), onInterrupt);
  patches.add(() => void Atomics.store(limit, 0, 0));
};

/** Signals the watchdog thread not to terminate the interrupted code this time. */
const decline = (): void => void Atomics.store(handshake, 0, SIGNALS.declined);

/**
 * Whether this is a worker thread with an open inspector. A worker that is paused at a breakpoint
 * would look like an infinite loop, since the watchdog measures the CPU time of the whole process,
 * whose other threads keep running.
 */
const isDebugged = (): boolean =>
  threadId !== 0 && createRequire(import.meta.url)("node:inspector").url() !== undefined;

/**
 * Whether the interrupted code can be terminated safely. Terminating a function of Node could leave
 * its queues half updated, and terminating an async hook would freeze the list of hooks for good.
 * @param stack the stack trace. It is not a string if the interrupt came while
 * `Error.prepareStackTrace` was replaced, which is unsafe too.
 */
const canTerminate = (stack: unknown): boolean => {
  if (typeof stack !== "string" || /\bat emit(?:InitNative|Hook)\b/.test(stack)) return false;
  const interrupted = /^ +at <anonymous>:1:\d+\n(.*)/m.exec(stack)?.[1] ?? "";
  return !/[( ]node:/.test(interrupted);
};

const stop = (incarnation: Incarnation, stack: Error): void => {
  const { run, machine } = incarnation;
  const time = `${stepLimit() / 1000} s of CPU time`;
  const advice = "if the code is not in an infinite loop, raise `stepTimeout`";
  // A world's first machine has no `main`, and evaluates the properties. It is not one of the
  // user's hosts, so the report of a loop on that machine names no host.
  const host = machine.id === 0 && machine.main === null ? null : machine.name;
  if (run.blamesEndlessStep(machine.name)) raiseEndlessStep(incarnation, stack);
  else run.report(`${NOT_ENDED} after ${time}: ${advice}`, host, stack, true);
  incarnation.isAlive = false;

  // Termination skips `finally` blocks, and Node aborts if its stack of async contexts is left
  // behind. So call Node's handler of uncaught exceptions, which clears that stack. The error
  // itself is ignored, since the simulated process has already ended.
  within(incarnation, () =>
    Reflect.apply(Reflect.get(process, "_fatalException"), process, [stack]),
  );
  // The code runs on until V8 next checks for interrupts, and may enter another async context.
  within(null, () => process.nextTick(() => within(null, clearAsyncContexts)));
};
