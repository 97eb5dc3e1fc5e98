/**
 * Lets Ctrl-C end the process while a rule never returns. Node calls signal listeners from the
 * event loop, which such a rule blocks. So a thread receives SIGINT instead, and passes it on.
 */
import { Worker } from "node:worker_threads";
import { builtFile } from "../base/host/places.ts";
import { exitWith } from "./process-exit.ts";

/** Exit status of a process ended by SIGINT: 128 + 2. */
export const INTERRUPTED = 130;

/**
 * A second SIGINT within this time counts as the same Ctrl-C: a parent such as npx may forward it.
 */
export const DUPLICATE_MS = 300;

export interface WatchdogData {
  readonly duplicateMs: number;
  /** One shared number, which the main thread sets to 1 when the interrupt has reached it. */
  readonly received: Int32Array;
}

/**
 * Starts the thread whenever a listener for SIGINT is added: without one, Ctrl-C kills the process
 * anyway. Does nothing when running from sources, which a thread cannot load.
 */
export const watchInterrupts = (): void => {
  const file = builtFile("checks/cli/watchdog-thread.js");
  if (file === null) return;
  process.on("newListener", (event) => {
    if (event === "SIGINT") startThread(file);
  });
};

const startThread = (file: string): void => {
  const received = new Int32Array(new SharedArrayBuffer(4));
  const workerData: WatchdogData = { duplicateMs: DUPLICATE_MS, received };
  new Worker(file, { workerData, execArgv: [] })
    .once("message", () => {
      Atomics.store(received, 0, 1);
      if (!process.emit("SIGINT", "SIGINT")) exitWith(INTERRUPTED);
    })
    // Where no thread can be started, the listeners receive the signal themselves.
    .on("error", () => {})
    .unref();
};
