/** What all worker processes have in common. */
import { Worker } from "node:worker_threads";
import { shared } from "../base/host/watchdog.ts";
import { readsSoFar, RECORDING } from "../io/modules/reads.ts";
import { recordReads } from "../io/modules/recorder.ts";
import type { FromWorker } from "./messages.ts";

/**
 * Kills this worker when the parent exits and so closes the pipe. Data on the pipe means Ctrl-C.
 * It runs in a separate thread, to work even if the user's code loops forever.
 */
const UNTIL_PARENT_ENDS = `new (require("node:net").Socket)({ fd: 4 })
  .on("close", () => process.kill(process.pid, "SIGKILL"))
  .on("data", () => Atomics.store(require("node:worker_threads").workerData, 0, 1));`;

/** Leaves the end of this process, Ctrl-C and the reporting of errors to the parent. */
export const attachToParent = (): void => {
  new Worker(UNTIL_PARENT_ENDS, {
    eval: true,
    execArgv: [],
    workerData: shared.interrupted,
  }).unref();
  // Ignore SIGINT: the terminal sends Ctrl-C to all processes, and the parent forwards it over IPC.
  process.on("SIGINT", () => {});
  // Exit silently: the parent reruns the failed request and reports the error itself.
  process.on("uncaughtException", () => process.exit(1));
  if (RECORDING in process.env) recordReads();
};

export const send = (message: FromWorker): void => {
  const isNews = message.kind === "progress" || message.kind === "pile";
  process.send?.(isNews ? message : { ...message, reads: readsSoFar() });
};

/** Suppresses what a module logs while it loads, which the parent has already printed. */
export const quietly = async <T>(load: () => Promise<T>): Promise<T> => {
  const { error } = console;
  console.error = () => {};
  const loaded = await load();
  console.log = console.info = console.debug = console.error = error;
  return loaded;
};
