/**
 * Lets Ctrl-C end the process even if a rule loops forever. Node runs signal listeners on the event
 * loop, which such a rule blocks, so a watchdog thread receives SIGINT and forwards it.
 */
import { Worker } from "node:worker_threads";
import { builtFile } from "../base/host/paths.ts";
import { exitWith, INTERRUPTED } from "./process-exit.ts";

/**
 * A second SIGINT within this time counts as the same Ctrl-C: a parent such as npx may forward it.
 */
export const DUPLICATE_MS = 300;

export interface WatchdogData {
  readonly duplicateMs: number;
  /** A shared flag that the main thread sets to 1 once it has received the interrupt. */
  readonly received: Int32Array;
}

/**
 * Starts the watchdog thread whenever a SIGINT listener is added; without a listener, Ctrl-C kills
 * the process anyway. Does nothing when running from sources, which a thread cannot load.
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
    // If the thread cannot start, the SIGINT listeners receive the signal directly.
    .on("error", () => {})
    .unref();
};
