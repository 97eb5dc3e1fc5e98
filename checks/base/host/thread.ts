/** Starts helper threads from source text, so that they need no file in the sources or in a build. */
import type { createRequire } from "node:module";
import { type TransferListItem, Worker } from "node:worker_threads";

/**
 * The thread does not keep the process alive, and loads none of the user's `--import` modules.
 * @param main must use nothing but its arguments and globals.
 */
export const startThread = <Data>(
  main: (data: Data, load: ReturnType<typeof createRequire>) => unknown,
  workerData: Data,
  transferList: TransferListItem[] = [],
): void => {
  // Compilers that keep the names of functions wrap them in calls of `__name`.
  const source = `const __name = (named) => named;
    (${String(main)})(require("node:worker_threads").workerData, require);`;
  new Worker(source, { eval: true, workerData, transferList, execArgv: [], env: {} }).unref();
};
