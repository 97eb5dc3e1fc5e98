/** Helper threads. Unlike `threads.ts`, no published type may import this, since it needs Node's. */
import type { createRequire } from "node:module";
import { type TransferListItem, Worker } from "node:worker_threads";

/**
 * Starts a helper from source text, so that it needs no file in the sources or in a build. It does
 * not keep the process alive, and loads none of the user's `--import` modules.
 * @param main must use nothing but its arguments and globals. So must `next`, which it is given.
 */
export const startThread = <Data, Next = undefined>(
  main: (data: Data, load: ReturnType<typeof createRequire>, next: Next) => unknown,
  workerData: Data,
  { transferList = [], next }: { transferList?: TransferListItem[]; next?: Next } = {},
): Worker => {
  // Compilers that keep the names of functions wrap them in calls of `__name`.
  const source = `const __name = (named) => named;
    (${String(main)})(require("node:worker_threads").workerData, require, ${String(next)});`;
  const thread = new Worker(source, {
    eval: true,
    workerData,
    transferList,
    execArgv: [],
    env: {},
  });
  thread.unref();
  return thread;
};
