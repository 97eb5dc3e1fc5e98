/**
 * Assembles the simulated `node:fs` and `node:fs/promises` from the operations in this folder. Each
 * simulated process gets its own module objects, since libraries such as graceful-fs patch them.
 */
import { promisify } from "node:util";
import { validateFunction } from "@jsonjoy.com/fs-node-utils/lib/validators.js";
import {
  getReadArgs,
  getReadSyncArgs,
  getWriteArgs,
  getWriteSyncArgs,
} from "@jsonjoy.com/fs-node/lib/readWriteArgs.js";
import type { Incarnation } from "../kernel/interfaces.ts";
import { FS_CONSTANTS } from "./open-flags.ts";
import * as attributes from "./attribute-operations.ts";
import type { FsOperation } from "./call.ts";
import { copyFile, cp } from "./copy-operations.ts";
import { FileHandle } from "./file-handle.ts";
import { type FileStreamClasses, createFileStreamClasses } from "./file-streams.ts";
import * as files from "./file-operations.ts";
import { asAsyncForm, asSyncForm } from "./form-options.ts";
import * as names from "./name-operations.ts";
import { type FsCallback, type Runner, runnerOf } from "./runner.ts";
import { Dirent, Stats } from "./stats.ts";
import { watchChanges, watchFunctions } from "./watchers.ts";

type Fn = (...args: unknown[]) => unknown;
type Exports = Record<string, unknown>;

type Operations = Readonly<Record<string, FsOperation>>;

/**
 * Sorts operations alphabetically, which is roughly the order of the keys of the real `node:fs`.
 */
const sortByName = (operations: Operations): Operations =>
  Object.fromEntries(
    Object.entries(operations).toSorted(([a], [b]) => (a.toLowerCase() < b.toLowerCase() ? -1 : 1)),
  );

/** The operations that have a synchronous form, a callback form and a form in `fs.promises`. */
const PATH_OPERATIONS = sortByName({
  ...attributes.PATH_ATTRIBUTES,
  ...files.PATH_CONTENTS,
  ...names.NAME_CHANGES,
  ...names.NAME_LOOKUPS,
  copyFile,
  cp,
});

/** The operations whose promise forms are methods of `FileHandle`. */
const DESCRIPTOR_OPERATIONS = sortByName({
  ...attributes.DESCRIPTOR_ATTRIBUTES,
  ...files.DESCRIPTOR_CONTENTS,
});

const asyncFormsOf = (operations: Operations) =>
  Object.entries(operations).map(
    ([name, operation]) => [name, asAsyncForm(name, operation)] as const,
  );

const CALLBACK_FORMS = asyncFormsOf({ ...PATH_OPERATIONS, ...DESCRIPTOR_OPERATIONS });

const SYNC_FORMS = Object.entries<FsOperation>({
  ...PATH_OPERATIONS,
  ...DESCRIPTOR_OPERATIONS,
  exists: attributes.exists,
  read: (system, fd, buffer, ...rest) =>
    files.read(system, fd, getReadSyncArgs(rest.length + 2, buffer, ...rest)),
  write: (system, fd, data, ...rest) => {
    const [, buffer, offset, length, position] = getWriteSyncArgs(fd as number, data, ...rest);
    return files.write(system, fd, { buffer, offset, length, position });
  },
}).map(([name, operation]) => [`${name}Sync`, asSyncForm(name, operation)] as const);

const PROMISE_FORMS = asyncFormsOf({
  ...PATH_OPERATIONS,
  appendFile: files.appendIterable,
  realpath: names.nativeRealpath,
  writeFile: files.writeIterable,
});

/** Returns a process's simulated `node:fs`. The module loader adds the property `promises`. */
export const fsModule = (incarnation: Incarnation): FileStreamClasses =>
  incarnation.extension(createFsModule);

const createFsModule = (incarnation: Incarnation): FileStreamClasses => {
  const runner = runnerOf(incarnation);
  const exports: Exports = { constants: FS_CONSTANTS, Dir: names.Dir, Dirent, Stats };
  const syncForm =
    (operation: FsOperation): Fn =>
    (...args) =>
      runner.runSync(operation(runner.system, ...args));

  for (const [name, operation] of SYNC_FORMS) exports[name] = syncForm(operation);
  for (const [name, operation] of CALLBACK_FORMS) exports[name] = callbackForm(runner, operation);
  (exports["realpathSync"] as Exports)["native"] = syncForm(names.nativeRealpath);
  (exports["realpath"] as Exports)["native"] = callbackForm(runner, names.nativeRealpath);

  const streams = createFileStreamClasses(exports);
  return Object.assign(exports, irregularCallbackForms(runner), streams, {
    ...watchFunctions(runner),
    FileReadStream: streams.ReadStream,
    FileWriteStream: streams.WriteStream,
    createReadStream: (path: unknown, options: unknown) => streams.ReadStream(path, options),
    createWriteStream: (path: unknown, options: unknown) => streams.WriteStream(path, options),
  });
};

const callbackForm =
  (runner: Runner, operation: FsOperation): Fn =>
  (...args) => {
    const [operationArgs, callback] = splitCallback(args);
    runner.runWithCallback(operation(runner.system, ...operationArgs), (error, value) =>
      value === undefined ? callback(error) : callback(null, value),
    );
  };

const splitCallback = (args: readonly unknown[]): readonly [unknown[], Fn] => {
  const callbackIndex = args.findLastIndex((arg) => typeof arg === "function");
  validateFunction(args[callbackIndex], "cb");
  return [args.slice(0, callbackIndex), args[callbackIndex] as Fn];
};

const rethrow: FsCallback = (error) => {
  if (error !== null) throw error as Error;
};

/** The `fs` functions whose callback is optional, or does not take `(error, result)`. */
const irregularCallbackForms = (runner: Runner): Exports => {
  const { system } = runner;
  /** Starts a read or write. Its callback gets the byte count and `data`, even after an error. */
  const startTransfer = (calls: ReturnType<FsOperation>, data: unknown, callback: Function): void =>
    runner.runWithCallback(calls, (error, count = 0) => callback(error, count, data));
  const vectorForm =
    (operation: FsOperation): Fn =>
    (...args) => {
      const [operationArgs, callback] = splitCallback(args);
      startTransfer(operation(system, ...operationArgs), operationArgs[1], callback);
    };

  const read: Fn = (fd, into, ...rest) => {
    const args = getReadArgs(rest.length + 2, into, ...rest);
    startTransfer(files.read(system, fd, args), args.buffer, args.callback);
  };
  const write: Fn = (fd, data, ...rest) => {
    const [, , buffer, offset, length, position, done] = getWriteArgs(fd as number, data, ...rest);
    startTransfer(files.write(system, fd, { buffer, offset, length, position }), data, done);
  };
  const exists: Fn = (path, callback) => {
    validateFunction(callback, "cb");
    runner.runWithCallback(attributes.exists(system, path), (_, found) => (callback as Fn)(found));
  };

  return {
    close: (fd: unknown, callback: FsCallback = rethrow) =>
      callbackForm(runner, files.close)(fd, callback),
    exists: Object.assign(exists, {
      [promisify.custom]: (path: unknown) => runner.runAsPromise(attributes.exists(system, path)),
    }),
    read: withPromisifiedResult(read, "bytesRead", "buffer"),
    readv: withPromisifiedResult(vectorForm(files.readv), "bytesRead", "buffers"),
    write: withPromisifiedResult(write, "bytesWritten", "buffer"),
    writev: withPromisifiedResult(vectorForm(files.writev), "bytesWritten", "buffer"),
  };
};

/**
 * Makes `util.promisify(form)` resolve to an object such as `{ bytesRead, buffer }`, as in Node.
 */
const withPromisifiedResult = (form: Fn, countName: string, dataName: string): Fn =>
  Object.assign(form, {
    [promisify.custom]: (...args: unknown[]) =>
      new Promise((resolve, reject) => {
        form(...args, (error: unknown, count: number, data: unknown) =>
          error === null ? resolve({ [countName]: count, [dataName]: data }) : reject(error),
        );
      }),
  });

/**
 * Creates a process's simulated `node:fs/promises`. To save time, this builds `node:fs` only when a
 * `FileHandle` creates a stream.
 */
export const fsPromises = (incarnation: Incarnation): object => {
  const runner = runnerOf(incarnation);
  const { system } = runner;
  const promises: Exports = { constants: FS_CONSTANTS };
  for (const [name, operation] of PROMISE_FORMS)
    promises[name] = (...args: unknown[]) => runner.runAsPromise(operation(system, ...args));

  for (const name of ["appendFile", "readFile", "writeFile"]) {
    const pathForm = promises[name] as Fn;
    promises[name] = (file: unknown, first: unknown, second: unknown) =>
      file instanceof FileHandle
        ? Reflect.apply(Reflect.get(file, name), file, [first, second])
        : pathForm(file, first, second);
  }

  promises["watch"] = watchChanges.bind(null, runner);

  const open = promises["open"] as (...args: unknown[]) => Promise<number>;
  promises["open"] = async (...args: unknown[]) =>
    new FileHandle(runner, () => fsModule(incarnation), await open(...args));
  return promises;
};
