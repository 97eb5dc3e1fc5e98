/** The functions of `node:fs` that create, list, resolve and remove directory entries. */
import { posix } from "node:path";
import { inspect } from "node:util";
import { createEisdirError } from "@jsonjoy.com/fs-core";
import { withCode } from "@jsonjoy.com/fs-node-utils/lib/argErrors.js";
import { validateBoolean } from "@jsonjoy.com/fs-node-utils/lib/validators.js";
import {
  encodeName,
  type Encoding,
  modeOf,
  type FsOptions,
  optionsOf,
  pathOf,
} from "./arguments.ts";
import { lstat } from "./attribute-operations.ts";
import { systemCall, type FsOperation, type CallSequence, ignoreErrors } from "./call.ts";
import { Directory } from "./directory.ts";
import { type FsCallback, type Runner, runnerOf } from "./runner.ts";
import { Dirent } from "./stats.ts";
import type { System } from "./system.ts";

type Name = string | Buffer;

export function* mkdir(
  system: System,
  file: unknown,
  rawOptions?: unknown,
): CallSequence<string | undefined> {
  const path = pathOf(file);
  const options = typeof rawOptions === "object" ? optionsOf(rawOptions) : { mode: rawOptions };
  const { recursive = false, mode } = options as { recursive?: boolean; mode?: unknown };
  validateBoolean(recursive, "options.recursive");
  const permissions = modeOf(mode, 0o777);

  const perform = (): string | undefined => {
    if (recursive) return system.mkdirs(path, permissions);
    system.mkdir(path, permissions);
    return undefined;
  };
  return yield* systemCall("mkdir", path, "creates", perform, {
    isExclusive: !recursive,
    isIdempotent: recursive,
  });
}

const LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";

function* mkdtemp(system: System, rawPrefix: unknown, options?: unknown): CallSequence<Name> {
  const prefix = pathOf(rawPrefix, "prefix");
  const { encoding } = optionsOf(options);

  const drawLetter = (): string => LETTERS[system.incarnation.random.below(LETTERS.length)]!;
  const path = prefix + Array.from({ length: 6 }, drawLetter).join("");
  yield* systemCall("mkdtemp", path, "creates", () => system.mkdir(path, 0o700));
  return encodeName(path, encoding);
}

const twoPathOperation = (
  name: "rename" | "link" | "symlink",
  fromParameter: string,
  toParameter: string,
) =>
  function* (system: System, from: unknown, to: unknown): CallSequence {
    const target = pathOf(from, fromParameter);
    const dest = pathOf(to, toParameter);
    yield* systemCall(name, target, "creates", () => system[name](target, dest), {
      dest,
      isExclusive: name !== "rename",
    });
  };

const rename = twoPathOperation("rename", "oldPath", "newPath");
const link = twoPathOperation("link", "existingPath", "newPath");
export const symlink = twoPathOperation("symlink", "target", "path");

export function* unlink(system: System, file: unknown): CallSequence {
  const target = pathOf(file);
  yield* systemCall("unlink", target, "changes", () => system.unlink(target));
}

function* rmdir(system: System, file: unknown, options?: unknown): CallSequence {
  const target = pathOf(file);
  const { recursive } = optionsOf(options);
  if (recursive !== undefined) {
    const message = `The property 'options.recursive' is no longer supported. Received ${inspect(recursive)}`;
    throw withCode(new TypeError(message), "ERR_INVALID_ARG_VALUE");
  }
  yield* systemCall("rmdir", target, "changes", () => system.rmdir(target));
}

function* rm(system: System, file: unknown, options?: unknown): CallSequence {
  const path = pathOf(file);
  const { force = false, recursive = false } = optionsOf(options);
  validateBoolean(force, "options.force");
  validateBoolean(recursive, "options.recursive");

  const stats = yield* ignoreErrors(force ? ["ENOENT"] : [], lstat(system, path));
  if (stats === null) return;
  if (stats.isDirectory() && !recursive) throw createEisdirError("rm", path);
  yield* ignoreErrors(
    ["ENOENT"],
    stats.isDirectory() ? removeTree(system, path) : unlink(system, path),
  );
}

/** Removes a directory recursively. Entries that another process removes meanwhile are skipped. */
function* removeTree(system: System, path: string): CallSequence {
  for (const entry of yield* scan(system, path, "utf8")) {
    const child = `${path}/${entry.name.toString()}`;
    yield* ignoreErrors(["ENOENT"], (entry.isDirectory() ? removeTree : unlink)(system, child));
  }
  yield* rmdir(system, path);
}

const entriesOf = (directory: Directory, path: string, encoding: Encoding): Dirent[] =>
  directory
    .names()
    .map((name) => new Dirent(encodeName(name, encoding), path, directory.entries.get(name)!.mode));

const describeEntries = (entries: readonly Dirent[]): string =>
  entries.length > 4
    ? `${entries.length} names`
    : `[${entries.map(({ name }) => name.toString()).join(", ")}]`;

export function* scan(system: System, path: string, encoding: Encoding): CallSequence<Dirent[]> {
  const perform = (): Dirent[] => entriesOf(system.directoryAt(path), path, encoding);
  return yield* systemCall("scandir", path, "reads", perform, { describeResult: describeEntries });
}

/**
 * Extends a directory listing by the entries of all its subdirectories, breadth first.
 * @param followsLinks whether a symbolic link to a directory counts as a subdirectory.
 */
function* appendDescendants(
  system: System,
  entries: Dirent[],
  encoding: Encoding,
  followsLinks = false,
): CallSequence {
  for (const entry of entries) {
    const path = pathOfEntry(entry);
    const isLink = followsLinks && entry.isSymbolicLink();
    if (isLink ? system.volume.lookUp(path) instanceof Directory : entry.isDirectory())
      entries.push(...(yield* scan(system, path, encoding)));
  }
}

const pathOfEntry = ({ parentPath, name }: Dirent): string =>
  posix.join(parentPath, name.toString());

const readdir: FsOperation = function* (system, file, options) {
  const path = pathOf(file);
  const { encoding, recursive, withFileTypes } = optionsOf(options);
  const entries = yield* scan(system, path, encoding);
  const followsLinks = !withFileTypes && system.incarnation.run.compatibility.hasHostEnvironment;
  if (recursive) yield* appendDescendants(system, entries, encoding, followsLinks);

  if (withFileTypes) return entries;
  if (!recursive) return entries.map(({ name }) => name);
  const root = system.resolve(path);
  return entries.map((entry) => posix.relative(root, system.resolve(pathOfEntry(entry))));
};

export function* readlink(system: System, file: unknown, options?: unknown): CallSequence<Name> {
  const target = pathOf(file);
  const { encoding } = optionsOf(options);
  return encodeName(
    yield* systemCall("readlink", target, "reads", () => system.readlink(target)),
    encoding,
  );
}

/**
 * Creates `fs.realpath` or `fs.realpath.native`. The former, which Node implements in JavaScript,
 * removes `..` before it follows links, and names `lstat` as the system call in its errors.
 */
const realpathOperation = (isNative: boolean) =>
  function* (system: System, file: unknown, options?: unknown): CallSequence<Name> {
    const path = pathOf(file);
    const { encoding } = optionsOf(options);
    const [name, target] = isNative ? ["realpath", path] : ["lstat", system.resolve(path)];
    return encodeName(
      yield* systemCall(name, target, "reads", () => system.realpath(target)),
      encoding,
    );
  };

const realpath = realpathOperation(false);
export const nativeRealpath = realpathOperation(true);

function* opendir(system: System, file: unknown, rawOptions?: unknown): CallSequence<Dir> {
  const path = pathOf(file);
  const options = optionsOf(rawOptions);
  const directory = yield* systemCall("opendir", path, "reads", () => system.directoryAt(path));
  return new Dir(runnerOf(system.incarnation), directory, path, options);
}

export const NAME_CHANGES = { link, mkdir, mkdtemp, rename, rm, rmdir, symlink, unlink };
export const NAME_LOOKUPS = { opendir, readdir, readlink, realpath };

/**
 * The `fs.Dir` that `opendir` returns. Its first read takes a snapshot of all entries; POSIX leaves
 * open whether later changes to the directory are seen.
 */
export class Dir {
  readonly path: string;
  readonly #runner: Runner;
  readonly #directory: Directory;
  readonly #options: FsOptions;
  #entries: Dirent[] | null = null;
  #isClosed = false;

  constructor(runner: Runner, directory: Directory, path: string, options: FsOptions) {
    this.path = path;
    this.#runner = runner;
    this.#directory = directory;
    this.#options = options;
  }

  read(done?: FsCallback): Promise<Dirent | null> | void {
    return done
      ? this.#runner.runWithCallback(this.#read(), done)
      : this.#runner.runAsPromise(this.#read());
  }

  readSync(): Dirent | null {
    return this.#runner.runSync(this.#read());
  }

  close(done?: FsCallback): Promise<void> | void {
    return done
      ? this.#runner.runWithCallback(this.#close(), done)
      : this.#runner.runAsPromise(this.#close());
  }

  closeSync(): void {
    this.#runner.runSync(this.#close());
  }

  async *entries(): AsyncGenerator<Dirent> {
    try {
      for (let entry = await this.read(); entry; entry = await this.read()) yield entry;
    } finally {
      await this.close();
    }
  }

  [Symbol.asyncIterator](): AsyncGenerator<Dirent> {
    return this.entries();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.#isClosed) await this.close();
  }

  [Symbol.dispose](): void {
    this.#isClosed = true;
  }

  *#read(): CallSequence<Dirent | null> {
    this.#assertOpen();
    if (this.#entries === null) {
      const { encoding, recursive } = this.#options;
      const perform = (): Dirent[] => entriesOf(this.#directory, this.path, encoding);
      const entries = yield* systemCall("readdir", this.path, "reads", perform, {
        describeResult: describeEntries,
      });
      if (recursive) yield* appendDescendants(this.#runner.system, entries, encoding);
      this.#entries ??= entries;
    }
    return this.#entries.shift() ?? null;
  }

  *#close(): CallSequence {
    this.#assertOpen();
    this.#isClosed = true;
    yield* systemCall("closedir", this.path, "closes", () => {});
  }

  #assertOpen(): void {
    if (this.#isClosed) throw withCode(new Error("Directory handle was closed"), "ERR_DIR_CLOSED");
  }
}
