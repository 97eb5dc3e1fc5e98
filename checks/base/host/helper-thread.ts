/**
 * Starts worker threads. The signatures here use Node's types, which users need not have installed,
 * so no published type declaration may import this file.
 */
import type { createRequire } from "node:module";
import { type Transferable, Worker, type WorkerOptions } from "node:worker_threads";
import { moduleFile } from "./paths.ts";

/** Starts a thread on a module of this package, such as `checks/jobs/search-thread`. */
export const startWorker = (module: string, options: WorkerOptions): Worker =>
  new Worker(moduleFile(module), { execArgv: [], ...options });

/**
 * Runs `main` on a new thread. The thread does not keep the process alive, and loads none of the
 * user's `--import` modules.
 * @param main is sent as source text, so it needs no file, but may use only its arguments and
 * globals. The option `next` is a helper function that is sent in the same way, and becomes the
 * third argument of `main`.
 */
export const startThread = <Data, Next = undefined>(
  main: (data: Data, load: ReturnType<typeof createRequire>, next: Next) => unknown,
  workerData: Data,
  { transferList = [], next }: { transferList?: Transferable[]; next?: Next } = {},
): Worker => {
  // The text of `main` may call `__name`, a helper that some compilers insert to keep the names of
  // functions. So the thread needs a definition of it.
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
