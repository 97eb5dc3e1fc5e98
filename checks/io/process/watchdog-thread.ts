/**
 * Entry point of the thread that receives SIGINT (see `watchdog.ts`). It passes the first Ctrl-C on
 * to the main thread, and then watches for a call that does not return. A second one kills the
 * process.
 */
import { writeSync } from "node:fs";
import { createRequire } from "node:module";
import { runInNewContext } from "node:vm";
import { parentPort, workerData } from "node:worker_threads";
import { watch } from "../../base/host/watchdog-thread.ts";
import type { WatchdogData } from "./watchdog.ts";

/** The seconds after which the user hears that the main thread has not reacted to Ctrl-C. */
const PATIENCE_SECONDS = 10;
/** The maximum number of duplicate SIGINTs to ignore: each parent process may forward one. */
const DUPLICATES = 3;

const { duplicateMs, received, interrupted, started, watched } = workerData as WatchdogData;

const sleep = (ms: number): void =>
  void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

/**
 * Runs a task until it returns or SIGINT arrives. `breakOnSigint` is the only way in which a thread
 * can receive a signal. Outside all such calls, SIGINT kills the process.
 */
const untilSigint = (task: () => void): void => {
  try {
    runInNewContext("task()", { task }, { breakOnSigint: true });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ERR_SCRIPT_EXECUTION_INTERRUPTED") throw error;
  }
};

let firstAt: number | undefined;

/**
 * Waits for SIGINT and forwards it to the main thread. A signal ends only the innermost
 * `untilSigint`, so each level of nesting absorbs one duplicate.
 */
const forwardInterrupt = (duplicates: number): void => {
  untilSigint(() => (duplicates > 0 ? forwardInterrupt(duplicates - 1) : sleep(Infinity)));
  // Notify the main thread at every level of nested SIGINT handlers: a duplicate signal may have
  // aborted the inner level before it did so.
  parentPort?.postMessage("SIGINT", []);
  Atomics.store(interrupted, 0, 1);
  firstAt ??= performance.now();
  sleep(firstAt + duplicateMs - performance.now());
};

forwardInterrupt(DUPLICATES);
setTimeout(() => {
  if (Atomics.load(received, 0) === 0)
    writeSync(2, "strategos: still busy with one step; a second Ctrl-C ends it without a report\n");
}, PATIENCE_SECONDS * 1_000);
if (Atomics.exchange(started, 0, 1) === 0) await watch(watched, createRequire(import.meta.url));
