/**
 * `fs.watch` and its relatives. Applications watch their configuration or templates, which no run
 * changes. So a watcher never fires, and the verdict names that assumption.
 */
import { addAbortListener, EventEmitter, once } from "node:events";
import { AbortError } from "../builtins/errors.ts";
import { pathOf } from "./arguments.ts";
import { stat } from "./attribute-operations.ts";
import type { Runner } from "./runner.ts";

type WatchOptions = { readonly signal?: AbortSignal } | null;

class Watcher extends EventEmitter {
  #isClosed = false;

  close(): void {
    if (!this.#isClosed) process.nextTick(() => this.emit("close"));
    this.#isClosed = true;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}

const watchFile = ({ system }: Runner, file: unknown): Watcher => {
  pathOf(file);
  const { run, machine } = system.incarnation;
  run.assume({ kind: "silent-watchers", host: machine.name });
  return new Watcher();
};

const watch = (runner: Runner, file: unknown, options?: WatchOptions): Watcher => {
  // Unlike `watchFile`, this throws if the file is missing.
  runner.runSync(stat(runner.system, file));
  const watcher = watchFile(runner, file);
  if (options?.signal) addAbortListener(options.signal, () => watcher.close());
  return watcher;
};

/** The functions of `node:fs` that watch files. */
export const watchFunctions = (runner: Runner): object => ({
  watch: (file: unknown, options?: WatchOptions) => watch(runner, file, options),
  watchFile: (file: unknown) => watchFile(runner, file),
  unwatchFile: (file: unknown) => void pathOf(file),
});

/** Implements `watch` of `node:fs/promises`. */
// oxlint-disable-next-line require-yield
export async function* watchChanges(
  runner: Runner,
  file: unknown,
  options?: WatchOptions,
): AsyncGenerator<never> {
  await once(watch(runner, file, options), "close");
  throw new AbortError(options!.signal!);
}
