/**
 * Ends a step that is in an infinite loop, whether synchronous or a chain of promises or ticks. No
 * timer fires then, so another thread watches. The run gets a problem, and the search returns.
 */
import { createRequire } from "node:module";
import process from "node:process";
import { threadId } from "node:worker_threads";
import { throwLocation } from "../../base/host/host.ts";
import { startThread } from "../../base/host/helper-thread.ts";
import { createWatched, SIGNALS, watch } from "../../base/host/watchdog/programs.ts";
import { currentIncarnation, within } from "../kernel/context.ts";
import { stepBeat } from "../kernel/driver.ts";
import { deepStack } from "../kernel/log.ts";
import type { Patches } from "../kernel/patch.ts";
import type { Incarnation } from "../kernel/run.ts";
import { suspendAudit } from "./audit.ts";

/** The default of `stepTimeout`, in CPU seconds. */
export const STEP_TIMEOUT = 10;
const NOT_ENDED = "a step has not ended";

/** Whether a problem is an infinite loop, whose run is too slow to repeat. */
export const isLoop = ({ message }: { readonly message: string }): boolean =>
  message.startsWith(NOT_ENDED);

/** Differs between two copies of this package in one process. */
const HANDLER = `the watchdog of ${import.meta.url}`;
const watched = createWatched(stepBeat, HANDLER);
const { limit, turn } = watched;
let isStarted = false;

/** Lets a step take at least so many CPU seconds. Concurrent searches get the highest limit. */
export const allowSteps = (seconds: number): void => {
  const ms = Math.min(Math.ceil(seconds * 1000), 2 ** 31 - 1);
  Atomics.store(limit, 0, Math.max(ms, Atomics.load(limit, 0)));
  Atomics.notify(limit, 0);
};

/** The ms that a step may take. */
export const stepLimit = (): number => Atomics.load(limit, 0);

/** The problem of a step that waits too long for something outside the simulation. */
export const unendedStep = (cause: string): string =>
  `${NOT_ENDED} after ${stepLimit() / 1000} s, since ${cause}: if it is only slow, raise \`stepTimeout\``;

export const installWatchdog = (patches: Patches): void => {
  if (!isStarted) startThread(watch, watched);
  isStarted = true;
  /** A second chain of ticks of a host that was stopped goes on outside of all hosts. */
  let stopped: Incarnation | null = null;
  /** The latest sample of the looping step that shows the user's code. */
  let located: Error | null = null;
  const onInterrupt = (beat: number, isLast: boolean): void => {
    const incarnation = currentIncarnation() ?? stopped;
    if (incarnation === null || stepBeat[0] !== beat || isDebugged()) return decline();
    suspendAudit();
    const stack = deepStack();
    const isSafe = within(null, () => canTerminate(stack.stack));
    if (within(null, () => throwLocation(stack)) !== null) located = stack;
    if (!isLast && !(isSafe && located !== null)) return decline();
    stop((stopped = incarnation), located ?? stack);
    located = null;
    Atomics.store(turn, 0, SIGNALS.ready);
    within(null, () => Atomics.wait(turn, 0, SIGNALS.ready));
  };
  patches.set(globalThis, Symbol.for(HANDLER), onInterrupt);
  patches.add(() => void Atomics.store(limit, 0, 0));
};

const decline = (): void => void Atomics.store(turn, 0, SIGNALS.declined);

/** A thread at a breakpoint uses no CPU, but other threads of its process may. */
const isDebugged = (): boolean =>
  threadId !== 0 && createRequire(import.meta.url)("node:inspector").url() !== undefined;

/**
 * Terminating a function of Node could leave its queues in the middle of an update, and terminating
 * an async hook would freeze the list of hooks for good.
 * @param stack is no text if `prepareStackTrace` is replaced for a moment, and not yet restored.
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
  const host = machine.id === 0 && machine.main === null ? null : machine.name;
  run.report(`${NOT_ENDED} after ${time}: ${advice}`, host, stack);
  incarnation.isAlive = false;
  // Termination skips `finally` blocks, and Node aborts if its stack of async contexts is left
  // behind. Its handler of uncaught exceptions clears that stack; a dead incarnation ignores the
  // error.
  within(incarnation, () =>
    Reflect.apply(Reflect.get(process, "_fatalException"), process, [stack]),
  );
};
