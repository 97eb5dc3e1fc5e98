/**
 * Entry point of the thread that receives SIGINT (see `watchdog.ts`). It passes the first Ctrl-C on
 * to the main thread. The process is killed by a second one, or if the main thread stays blocked.
 */
import { writeSync } from "node:fs";
import { runInNewContext } from "node:vm";
import { parentPort, workerData } from "node:worker_threads";
import type { WatchdogData } from "./watchdog.ts";

/** Seconds that the main thread has to react to Ctrl-C; far longer than any step of a search. */
const GRACE_SECONDS = 10;
/** The maximum number of duplicate SIGINTs to ignore: each parent process may forward one. */
const DUPLICATES = 3;

const { duplicateMs, received } = workerData as WatchdogData;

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
  firstAt ??= performance.now();
  sleep(firstAt + duplicateMs - performance.now());
};

forwardInterrupt(DUPLICATES);
sleep(GRACE_SECONDS * 1_000);
if (Atomics.load(received, 0) === 0) {
  writeSync(2, `strategos: no reaction to Ctrl-C in ${GRACE_SECONDS} s; a rule may never return\n`);
  process.kill(process.pid, "SIGINT");
}
