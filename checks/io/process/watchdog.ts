/**
 * Lets Ctrl-C reach a rule that loops forever. Node runs signal listeners on the event loop, which
 * such a rule blocks, so a thread receives SIGINT and forwards it.
 */
import { Worker } from "node:worker_threads";
import { builtFile } from "../../base/host/paths.ts";
import { hasStopped, shared } from "../../base/host/watchdog.ts";
import { exitWith, INTERRUPTED } from "./process-exit.ts";

/**
 * A second SIGINT within this time counts as the same Ctrl-C: a parent such as npx may forward it.
 */
export const DUPLICATE_MS = 300;

export type WatchdogData = typeof shared & {
  readonly duplicateMs: number;
  /** A shared flag that the main thread sets to 1 once it has received the interrupt. */
  readonly received: Int32Array;
};

let isWatching = false;

/**
 * Starts the thread when the first SIGINT listener is added; without a listener, Ctrl-C kills the
 * process anyway. Does nothing when running from sources, which a thread cannot load.
 */
export const watchInterrupts = (): void => {
  const file = builtFile("checks/io/process/watchdog-thread.js");
  if (file === null) return;
  isWatching = true;
  const onListener = (event: string | symbol): void => {
    if (event !== "SIGINT") return;
    process.off("newListener", onListener);
    startThread(file);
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

const startThread = (file: string): void => {
  const received = new Int32Array(new SharedArrayBuffer(4));
  const workerData: WatchdogData = { ...shared, duplicateMs: DUPLICATE_MS, received };
  new Worker(file, { workerData, execArgv: [] })
    .once("message", () => {
      Atomics.store(received, 0, 1);
      if (!process.emit("SIGINT", "SIGINT")) exitWith(INTERRUPTED);
    })
    // If the thread cannot start, the SIGINT listeners receive the signal directly.
    .on("error", () => {})
    .unref();
};
