/** `node:fs` and `node:fs/promises` for each incarnation anew, since libraries patch them. */
import { promisify } from "node:util";
import { validateFunction } from "@jsonjoy.com/fs-node-utils/lib/validators.js";
import {
  getReadArgs,
  getReadSyncArgs,
  getWriteArgs,
  getWriteSyncArgs,
} from "@jsonjoy.com/fs-node/lib/readWriteArgs.js";
import type { Incarnation } from "../kernel/run.ts";
import { CONSTANTS, type Options } from "./arguments.ts";
import * as attributes from "./attribute-operations.ts";
import { type FsOperation, unless } from "./call.ts";
import { copyFile, cp } from "./copy-operations.ts";
import { FileHandle, type Streams, streamsOn } from "./file-handle.ts";
import * as files from "./file-operations.ts";
import { Dir, opendir } from "./name-operations.ts";
import * as names from "./name-operations.ts";
import { type ReadsThrough, RealFiles } from "./real-files.ts";
import { type Done, Runner } from "./runner.ts";
import { Dirent, Stats } from "./stats.ts";
import { System } from "./system.ts";

type Fn = (...args: unknown[]) => unknown;
type Exports = Record<string, unknown>;

/** The operations that exist in all three forms. */
const ON_PATHS: Readonly<Record<string, FsOperation>> = {
  access: attributes.access,
  appendFile: files.appendFile,
  chmod: attributes.chmod,
  chown: attributes.chown,
  copyFile,
  cp,
  lchown: attributes.lchown,
  link: names.link,
  lstat: attributes.lstat,
  lutimes: attributes.lutimes,
  mkdir: names.mkdir,
  mkdtemp: names.mkdtemp,
  open: files.open,
  readdir: names.readdir,
  readFile: files.readFile,
  readlink: names.readlink,
  realpath: names.realpath,
  rename: names.rename,
  rm: names.rm,
  rmdir: names.rmdir,
  stat: attributes.stat,
  symlink: names.symlink,
  truncate: files.truncate,
  unlink: names.unlink,
  utimes: attributes.utimes,
  writeFile: files.writeFile,
};

/** The operations whose promise forms are methods of `FileHandle`. */
const ON_DESCRIPTORS: Readonly<Record<string, FsOperation>> = {
  close: files.close,
  fchmod: attributes.fchmod,
  fchown: attributes.fchown,
  fdatasync: files.fdatasync,
  fstat: attributes.fstat,
  fsync: files.fsync,
  ftruncate: files.ftruncate,
  futimes: attributes.futimes,
  readv: files.readv,
  writev: files.writev,
};

/** Only the synchronous forms of `stat` can return nothing for a missing file. */
const tolerant =
  (stat: FsOperation): FsOperation =>
  (system, path, options) => {
    const isTolerant = (options as Options | null | undefined)?.["throwIfNoEntry"] === false;
    return isTolerant ? orUndefined(stat(system, path, options)) : stat(system, path, options);
  };

function* orUndefined(steps: ReturnType<FsOperation>): ReturnType<FsOperation> {
  return (yield* unless(["ENOENT", "ENOTDIR"], steps)) ?? undefined;
}

const CALLBACK_FORMS = Object.entries({ ...ON_PATHS, ...ON_DESCRIPTORS });

const SYNC_FORMS = Object.entries<FsOperation>({
  ...ON_PATHS,
  ...ON_DESCRIPTORS,
  exists: attributes.exists,
  lstat: tolerant(attributes.lstat),
  stat: tolerant(attributes.stat),
  read: (system, fd, buffer, ...rest) =>
    files.read(system, fd, getReadSyncArgs(rest.length + 2, buffer, ...rest)),
  write: (system, fd, data, ...rest) => {
    const [, buffer, offset, length, position] = getWriteSyncArgs(fd as number, data, ...rest);
    return files.write(system, fd, { buffer, offset, length, position });
  },
}).map(([name, operation]) => [`${name}Sync`, operation] as const);

const PROMISE_FORMS = Object.entries<FsOperation>({
  ...ON_PATHS,
  appendFile: files.appendIterable,
  realpath: names.nativeRealpath,
  writeFile: files.writeIterable,
});

/** An incarnation that imports only one of the two modules does not pay for the other. */
const stateOf = (): { runner?: Runner; module?: Streams; promises?: object } => ({});

/** The first call with an incarnation decides its `readsThrough`. */
const runnerOf = (incarnation: Incarnation, readsThrough: ReadsThrough): Runner =>
  (incarnation.extension(stateOf).runner ??= new Runner(
    new System(incarnation, new RealFiles(readsThrough)),
  ));

/** `node:fs`, without its property `promises`. */
export const fsModule = (incarnation: Incarnation, readsThrough: ReadsThrough): Streams =>
  (incarnation.extension(stateOf).module ??= create(runnerOf(incarnation, readsThrough)));

/** `node:fs/promises`. */
export const fsPromises = (incarnation: Incarnation, readsThrough: ReadsThrough): object =>
  (incarnation.extension(stateOf).promises ??= promiseForms(
    runnerOf(incarnation, readsThrough),
    () => fsModule(incarnation, readsThrough),
  ));

const create = (runner: Runner): Streams => {
  const exports: Exports = { constants: CONSTANTS, Dir, Dirent, Stats };
  const syncForm =
    (operation: FsOperation): Fn =>
    (...args) =>
      runner.sync(operation(runner.system, ...args));
  const openDirectory: FsOperation = (_, path, options) => opendir(runner, path, options);
  for (const [name, operation] of SYNC_FORMS) exports[name] = syncForm(operation);
  for (const [name, operation] of CALLBACK_FORMS) exports[name] = callbackForm(runner, operation);
  exports["opendirSync"] = syncForm(openDirectory);
  exports["opendir"] = callbackForm(runner, openDirectory);
  (exports["realpathSync"] as Exports)["native"] = syncForm(names.nativeRealpath);
  (exports["realpath"] as Exports)["native"] = callbackForm(runner, names.nativeRealpath);
  const streams = streamsOn(exports);
  return Object.assign(exports, irregularCallbackForms(runner), streams, {
    FileReadStream: streams.ReadStream,
    FileWriteStream: streams.WriteStream,
    createReadStream: (path: unknown, options: unknown) => streams.ReadStream(path, options),
    createWriteStream: (path: unknown, options: unknown) => streams.WriteStream(path, options),
  });
};

const callbackForm =
  (runner: Runner, operation: FsOperation): Fn =>
  (...args) => {
    const [given, callback] = splitCallback(args);
    runner.start(operation(runner.system, ...given), (error, value) =>
      value === undefined ? callback(error) : callback(null, value),
    );
  };

const splitCallback = (args: readonly unknown[]): readonly [unknown[], Fn] => {
  const at = args.findLastIndex((arg) => typeof arg === "function");
  validateFunction(args[at], "cb");
  return [args.slice(0, at), args[at] as Fn];
};

const rethrow: Done = (error) => {
  if (error !== null) throw error as Error;
};

const irregularCallbackForms = (runner: Runner): Exports => {
  const { system } = runner;
  /** These callbacks get a number of bytes and the caller's data, also after an error. */
  const transfer = (steps: ReturnType<FsOperation>, data: unknown, callback: Function): void =>
    runner.start(steps, (error, count = 0) => callback(error, count, data));
  const vector =
    (operation: FsOperation): Fn =>
    (...args) => {
      const [given, callback] = splitCallback(args);
      transfer(operation(system, ...given), given[1], callback);
    };
  const read: Fn = (fd, into, ...rest) => {
    const args = getReadArgs(rest.length + 2, into, ...rest);
    transfer(files.read(system, fd, args), args.buffer, args.callback);
  };
  const write: Fn = (fd, data, ...rest) => {
    const [, , buffer, offset, length, position, done] = getWriteArgs(fd as number, data, ...rest);
    transfer(files.write(system, fd, { buffer, offset, length, position }), data, done);
  };
  const exists: Fn = (path, callback) => {
    validateFunction(callback, "cb");
    runner.start(attributes.exists(system, path), (_, found) => (callback as Fn)(found));
  };
  return {
    close: (fd: unknown, callback: Done = rethrow) =>
      callbackForm(runner, files.close)(fd, callback),
    exists: Object.assign(exists, {
      [promisify.custom]: (path: unknown) => runner.promise(attributes.exists(system, path)),
    }),
    read: promisifiable(read, "bytesRead", "buffer"),
    readv: promisifiable(vector(files.readv), "bytesRead", "buffers"),
    write: promisifiable(write, "bytesWritten", "buffer"),
    writev: promisifiable(vector(files.writev), "bytesWritten", "buffer"),
  };
};

/** Makes `promisify` name the two results of a callback. */
const promisifiable = (form: Fn, countName: string, dataName: string): Fn =>
  Object.assign(form, {
    [promisify.custom]: (...args: unknown[]) =>
      new Promise((resolve, reject) => {
        form(...args, (error: unknown, count: number, data: unknown) =>
          error === null ? resolve({ [countName]: count, [dataName]: data }) : reject(error),
        );
      }),
  });

const promiseForms = (runner: Runner, module: () => Streams): Exports => {
  const { system } = runner;
  const promises: Exports = { constants: CONSTANTS };
  for (const [name, operation] of PROMISE_FORMS)
    promises[name] = (...args: unknown[]) => runner.promise(operation(system, ...args));
  for (const name of ["appendFile", "readFile", "writeFile"] as const) {
    const ofPath = promises[name] as Fn;
    promises[name] = (file: unknown, first: unknown, second: unknown) =>
      file instanceof FileHandle ? file[name](first, second) : ofPath(file, first, second);
  }
  const open = promises["open"] as (...args: unknown[]) => Promise<number>;
  promises["open"] = async (...args: unknown[]) =>
    new FileHandle(runner, module, await open(...args));
  promises["opendir"] = (path: unknown, options: unknown) =>
    runner.promise(opendir(runner, path, options));
  return promises;
};
