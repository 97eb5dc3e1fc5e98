/**
 * `fs.watch` and its relatives. Applications watch their configuration or templates, which few runs
 * change. So a watcher never fires, and a change that it would have seen leaves the verdict open.
 */
import { addAbortListener, EventEmitter, once } from "node:events";
import { AbortError } from "../builtins/errors.ts";
import { pathOf } from "./arguments.ts";
import { systemCall } from "./call.ts";
import { Directory } from "./directory.ts";
import type { Inode } from "./inode.ts";
import type { Runner } from "./runner.ts";

type WatchOptions = { readonly signal?: AbortSignal; readonly recursive?: boolean } | null;

class Watcher extends EventEmitter {
  isClosed = false;

  close(): void {
    if (!this.isClosed) process.nextTick(() => this.emit("close"));
    this.isClosed = true;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}

/** Whether an inode is `watched` itself, or at most `depth` levels below it. */
const isWithin = (inode: Inode, watched: Inode | null, depth: number): boolean =>
  inode === watched ||
  (depth > 0 &&
    watched instanceof Directory &&
    [...watched.entries.values()].some((entry) => isWithin(inode, entry, depth - 1)));

const startWatcher = ({ system }: Runner, file: unknown, depth: number): Watcher => {
  const path = pathOf(file);
  const { incarnation, volume } = system;
  const { run, machine } = incarnation;
  run.assume({ kind: "silent-watchers", host: machine.name });

  const watcher = new Watcher();
  const watched = volume.lookUp(path);
  const listener = (changed: Inode): void => {
    if (watcher.isClosed || !incarnation.isAlive) volume.onChange.delete(listener);
    else if (volume.lookUp(path) !== watched || isWithin(changed, watched, depth))
      run.assume({ kind: "missed-change", host: machine.name, path }, "pass");
  };
  volume.onChange.add(listener);
  return watcher;
};

/** Creates a process's list of the watchers of `watchFile`, which `unwatchFile` finds by path. */
const createPollers = (): { readonly path: string; readonly watcher: Watcher }[] => [];

const watchFile = (runner: Runner, file: unknown): Watcher => {
  const watcher = startWatcher(runner, file, 0);
  runner.system.incarnation.extension(createPollers).push({ path: pathOf(file), watcher });
  return watcher;
};

const unwatchFile = ({ system }: Runner, file: unknown): void => {
  const unwatched = pathOf(file);
  for (const { path, watcher } of system.incarnation.extension(createPollers))
    if (path === unwatched) watcher.isClosed = true;
};

const watch = (runner: Runner, file: unknown, options?: WatchOptions): Watcher => {
  // Unlike `watchFile`, this throws if the file is missing.
  const { system } = runner;
  const path = pathOf(file);
  const name = system.incarnation.run.compatibility.hasHostEnvironment ? "watch" : "stat";
  runner.runSync(systemCall(name, path, "reads", () => system.inodeOf(path)));
  const watcher = startWatcher(runner, file, options?.recursive ? Infinity : 1);
  if (options?.signal) addAbortListener(options.signal, () => watcher.close());
  return watcher;
};

/** The functions of `node:fs` that watch files. */
export const watchFunctions = (runner: Runner): object => ({
  watch: (file: unknown, options?: WatchOptions) => watch(runner, file, options),
  watchFile: (file: unknown) => watchFile(runner, file),
  unwatchFile: (file: unknown) => unwatchFile(runner, file),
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
