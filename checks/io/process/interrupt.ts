/** Turns Ctrl-C into an abort signal, and lets it reach a rule that never returns. */
import { once } from "node:events";
import { startThread } from "../../base/host/helper-thread.ts";
import { forwardInterrupts, sharedFlag, watch } from "../../base/host/watchdog/programs.ts";
import { hasStopped, watchdogMemory } from "../../base/host/watchdog/stuck-calls.ts";
import { exitWith, INTERRUPTED } from "./process-exit.ts";

export interface Interrupt {
  readonly signal: AbortSignal;
  readonly stopListening: () => void;
}

/** Removes the previous SIGINT listener, which a failed command may have left behind. */
let stopLast = (): void => {};

/**
 * Handles Ctrl-C: the first aborts the signal, so that results so far are reported; the second ends
 * the process.
 */
export const onInterrupt = (): Interrupt => {
  stopLast();
  const controller = new AbortController();
  let first = 0;
  const listener = (): void => {
    if (!controller.signal.aborted) first = performance.now();
    else if (performance.now() - first > DUPLICATE_MS) exitWith(INTERRUPTED);
    controller.abort();
  };
  process.on("SIGINT", listener);
  const stopListening = (): void => void process.off("SIGINT", listener);
  stopLast = stopListening;
  return { signal: controller.signal, stopListening };
};

/** The signals that stop a long-running command gracefully. */
export const stopSignal = (): { signal: AbortSignal; received: Promise<unknown> } => {
  const terminated = new AbortController();
  for (const name of ["SIGTERM", "SIGHUP"]) process.on(name, () => terminated.abort());
  onInterrupt().signal.addEventListener("abort", () => terminated.abort());
  return { signal: terminated.signal, received: once(terminated.signal, "abort") };
};

/**
 * A second SIGINT within this time counts as the same Ctrl-C: a parent such as npx may forward it.
 */
const DUPLICATE_MS = 300;

let isWatching = false;

/**
 * Node runs signal listeners on the event loop, which a rule may block, so a thread receives SIGINT
 * and forwards it. It starts with the first listener; without one, Ctrl-C kills the process anyway.
 */
export const watchInterrupts = (): void => {
  isWatching = true;
  const onListener = (event: string | symbol): void => {
    if (event !== "SIGINT") return;
    process.off("newListener", onListener);
    startForwarding();
  };
  process.on("newListener", onListener);
};

/**
 * Call before loading the user's code, which may loop before a command listens for Ctrl-C. The
 * listener stays: when Node adds a first one, it takes the signal away from the thread.
 */
export const keepListening = (): void => {
  if (isWatching && !process.listeners("SIGINT").includes(exitUnlessHandled))
    process.on("SIGINT", exitUnlessHandled);
};

/** A command whose call was stopped after Ctrl-C names it before it exits. */
const exitUnlessHandled = (): void => {
  if (process.listenerCount("SIGINT") === 1 && !hasStopped()) exitWith(INTERRUPTED);
};

const startForwarding = (): void => {
  const received = sharedFlag();
  const data = { ...watchdogMemory, duplicateMs: DUPLICATE_MS, received };
  startThread(forwardInterrupts, data, { next: watch })
    .once("message", () => {
      Atomics.store(received, 0, 1);
      if (!process.emit("SIGINT", "SIGINT")) exitWith(INTERRUPTED);
    })
    // If the thread cannot start, the SIGINT listeners receive the signal directly.
    .on("error", () => {})
    // The listener for messages would keep the process alive.
    .unref();
};
