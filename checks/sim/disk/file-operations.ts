/** The functions of `node:fs` that open, read and write files. */
import { invalidArgType, invalidArgValue } from "@jsonjoy.com/fs-node-utils/lib/argErrors.js";
import { validateBoolean, validateInteger } from "@jsonjoy.com/fs-node-utils/lib/validators.js";
import {
  getVectorArgs,
  type ReadArgs,
  type WriteArgs,
} from "@jsonjoy.com/fs-node/lib/readWriteArgs.js";
import { isCompound, orNull } from "../../base/values.ts";
import {
  bytesOf,
  throwIfAborted,
  fdOf,
  modeOf,
  type FsOptions,
  optionsOf,
  pathOf,
  viewOf,
} from "./arguments.ts";
import { FS_CONSTANTS, flagsOf } from "./open-flags.ts";
import {
  awaitValue,
  systemCall,
  type FsOperation,
  describeFileData,
  type CallSequence,
} from "./call.ts";
import { throwErrno } from "./errno.ts";
import type { System } from "./system.ts";

function* open(
  system: System,
  file: unknown,
  rawFlags?: unknown,
  mode?: unknown,
): CallSequence<number> {
  const path = pathOf(file);
  const flags = flagsOf(rawFlags);
  const permissions = modeOf(mode, 0o666);

  const effectWithoutCreate = flags & FS_CONSTANTS.O_TRUNC ? "changes" : "reads";
  const effect = flags & FS_CONSTANTS.O_CREAT ? "creates" : effectWithoutCreate;
  const detail = (): string =>
    `(${typeof rawFlags === "string" ? rawFlags : describeFlags(flags)})`;
  return yield* systemCall("open", path, effect, () => system.open(path, flags, permissions), {
    keepsContents: (flags & FS_CONSTANTS.O_TRUNC) === 0,
    flags,
    isExclusive: (flags & FS_CONSTANTS.O_EXCL) !== 0,
    detail,
  });
}

const describeFlags = (flags: number): string =>
  flags === 0 ? "r" : `flags 0x${flags.toString(16)}`;

export function* close(system: System, file: unknown): CallSequence {
  const fd = fdOf(file);
  yield* systemCall("close", fd, "closes", () => system.close(fd));
}

const fsyncOperation = (name: string) =>
  function* (system: System, file: unknown): CallSequence {
    const fd = fdOf(file);
    yield* systemCall(name, fd, "grows", () => system.fsync(fd), {
      performFailing: (code) => {
        system.failFsync(fd);
        throwErrno(code);
      },
    });
  };

export const fsync = fsyncOperation("fsync");
export const fdatasync = fsyncOperation("fdatasync");

export function* ftruncate(system: System, file: unknown, length: unknown = 0): CallSequence {
  validateInteger(length, "len");
  const fd = fdOf(file);
  const size = Math.max(0, length as number);
  const detail = (): string => `to ${size}`;
  yield* systemCall("ftruncate", fd, "changes", () => system.ftruncate(fd, size), { detail });
}

function* truncate(system: System, file: unknown, length: unknown = 0): CallSequence {
  validateInteger(length, "len");
  yield* withFile(system, file, "r+", undefined, (fd) => ftruncate(system, fd, length));
}

/** Reads into several buffers in order, in one system call. Returns the number of bytes read. */
function* readInto(
  system: System,
  fd: number,
  views: Buffer[],
  position: number | null,
): CallSequence<number> {
  const length = views.reduce((sum, view) => sum + view.length, 0);
  const perform = (): Buffer => {
    const bytes = system.read(fd, length, position);
    let copied = 0;
    for (const view of views) copied += bytes.copy(view, 0, copied);
    return bytes;
  };
  return (yield* systemCall("read", fd, "reads", perform, { describeResult: describeFileData }))
    .length;
}

export function* read(system: System, file: unknown, args: ReadArgs): CallSequence<number> {
  const fd = fdOf(file);
  const { buffer, offset, length, position } = args;
  if (length === 0) return 0;
  return yield* readInto(system, fd, [viewOf(buffer).subarray(offset, offset + length)], position);
}

export const readv: FsOperation = function* (system, file, buffers, rawPosition) {
  const fd = fdOf(file);
  const position = getVectorArgs(buffers, rawPosition);
  return yield* readInto(system, fd, (buffers as ArrayBufferView[]).map(viewOf), position);
};

/**
 * Makes one `write` system call; descriptors 1 and 2 print instead. As in Node, the buffer is not
 * copied, so a caller that changes it before the call takes effect changes what is written.
 */
function* writeBytes(
  system: System,
  fd: number,
  bytes: Buffer,
  position: number | null,
): CallSequence<number> {
  if (fd === 1 || fd === 2) {
    system.incarnation.print(bytes);
    return bytes.length;
  }

  return yield* systemCall("write", fd, "grows", () => system.write(fd, bytes, position), {
    performFailing: (code) =>
      code === "ENOSPC" ? system.writeToFullDisk(fd, bytes, position) : throwErrno(code),
    detail: () => describeFileData(bytes) + (position === null ? "" : ` at ${position}`),
    describeResult: (written: number) =>
      written < bytes.length ? `only ${written} of ${bytes.length} bytes` : "",
  });
}

export function* write(system: System, file: unknown, args: WriteArgs): CallSequence<number> {
  const { buffer, offset, length, position } = args;
  return yield* writeBytes(system, fdOf(file), buffer.subarray(offset, offset + length), position);
}

export const writev: FsOperation = function* (system, file, buffers, rawPosition) {
  const fd = fdOf(file);
  const position = getVectorArgs(buffers, rawPosition);
  const views = (buffers as ArrayBufferView[]).map(viewOf);
  return views.length === 0 ? 0 : yield* writeBytes(system, fd, Buffer.concat(views), position);
};

const VIEW = "an instance of Buffer, TypedArray, or DataView";

/** Implements the option `buffer` of `readFile`: a view, or a function that gives one for a size. */
const copyInto = (buffer: unknown, contents: Buffer): Buffer => {
  const isFunction = typeof buffer === "function";
  const name = isFunction ? "options.buffer()" : "options.buffer";
  const view: unknown = isFunction ? buffer(contents.length) : buffer;
  if (!ArrayBuffer.isView(view)) throw invalidArgType(name, VIEW, view);

  if (view.byteLength < contents.length) {
    const reason = `is smaller than the file size of ${contents.length} bytes`;
    throw invalidArgValue(`${name}.byteLength`, view.byteLength, reason);
  }
  const bytes = viewOf(view);
  return bytes.subarray(0, contents.copy(bytes));
};

export function* readFile(
  system: System,
  file: unknown,
  rawOptions?: unknown,
): CallSequence<Buffer | string> {
  const { encoding, flag, signal, buffer } = optionsOf(rawOptions);
  if (buffer !== undefined && typeof buffer !== "function" && !ArrayBuffer.isView(buffer))
    throw invalidArgType("options.buffer", `of type function or ${VIEW}`, buffer);
  throwIfAborted(signal);

  const readAll = (fd: number): CallSequence<Buffer> => {
    throwIfAborted(signal);
    // Node calls `fstat` first, and reads only that many bytes. If the file grows before the read,
    // the search chooses whether the appended data is seen.
    const { run, machine } = system.incarnation;
    const sizeNow = (): number => orNull(() => system.inodeOf(fd).size) ?? 0;
    const size = sizeNow();
    const perform = (): Buffer => {
      const isStale = size > 0 && sizeNow() > size && run.chooseOtherOrder(`size ${machine.name}`);
      return Buffer.from(system.read(fd, isStale ? size : Infinity, null));
    };
    return systemCall("read", fd, "reads", perform, { describeResult: describeFileData });
  };

  const contents = yield* withFile(system, file, flag ?? "r", undefined, readAll);
  const bytes = buffer === undefined ? contents : copyInto(buffer, contents);
  return encoding ? bytes.toString(encoding as BufferEncoding) : bytes;
}

/** `writeFile` and `appendFile` of `fs.promises` write at most this much in one system call. */
const MAX_WRITE_BYTES = 512 * 1024;

/**
 * Creates the operation `writeFile` or `appendFile`.
 * @param isPromiseForm true for `fs.promises`, which also accepts streams and other iterables as
 * data, and splits large writes.
 */
const writeFileOperation = (defaultFlag: string, isPromiseForm: boolean) =>
  function* (system: System, file: unknown, data: unknown, rawOptions?: unknown): CallSequence {
    const options = optionsOf(rawOptions);
    validateBoolean(options["flush"] ?? false, "options.flush");
    const contents = isPromiseForm && isIterable(data) ? data : bytesOf(data, options.encoding);
    throwIfAborted(options.signal);

    const maxBytesPerCall =
      isPromiseForm && system.incarnation.run.compatibility.splitsLargeWrites
        ? MAX_WRITE_BYTES
        : Infinity;
    // Call a top-level generator function. One declared here would be slow, since V8 would create a
    // new prototype and hidden class for it on every write.
    const use = (fd: number): CallSequence =>
      writeContents(system, fd, contents, options, maxBytesPerCall);
    yield* withFile(system, file, options["flag"] || defaultFlag, options["mode"], use);
  };

function* writeContents(
  system: System,
  fd: number,
  data: Chunks,
  options: FsOptions,
  maxBytesPerCall: number,
): CallSequence {
  if (Buffer.isBuffer(data)) yield* writeAll(system, fd, data, options, maxBytesPerCall);
  else yield* writeChunks(system, fd, data, options);
  if (options["flush"] === true) yield* fsync(system, fd);
}

const writeFile = writeFileOperation("w", false);
const appendFile = writeFileOperation("a", false);
export const writeIterable = writeFileOperation("w", true);
export const appendIterable = writeFileOperation("a", true);

export const PATH_CONTENTS = { appendFile, open, readFile, truncate, writeFile };
export const DESCRIPTOR_CONTENTS = { close, fdatasync, fsync, ftruncate, readv, writev };

type Chunks = Iterable<unknown> | AsyncIterable<unknown>;

const isIterable = (data: unknown): data is Chunks =>
  isCompound(data) &&
  !ArrayBuffer.isView(data) &&
  (Symbol.iterator in data || Symbol.asyncIterator in data);

function* writeChunks(system: System, fd: number, data: Chunks, options: FsOptions): CallSequence {
  const chunks = (async function* () {
    yield* data;
  })();
  try {
    for (;;) {
      const { done, value } = yield* awaitValue(chunks.next());
      if (done === true) return;
      yield* writeAll(system, fd, bytesOf(value, options.encoding), options);
    }
  } finally {
    yield* awaitValue(chunks.return());
  }
}

function* writeAll(
  system: System,
  fd: number,
  bytes: Buffer,
  { signal }: FsOptions,
  maxBytesPerCall = Infinity,
): CallSequence {
  for (let written = 0; written < bytes.length;) {
    throwIfAborted(signal);
    written += yield* writeBytes(
      system,
      fd,
      bytes.subarray(written, written + maxBytesPerCall),
      null,
    );
  }
}

/** Runs `use` on an open file. A path is opened and then closed; a given descriptor stays open. */
function* withFile<T>(
  system: System,
  file: unknown,
  flags: unknown,
  mode: unknown,
  use: (fd: number) => CallSequence<T>,
): CallSequence<T> {
  if (typeof file === "number") return yield* use(fdOf(file));
  const fd = yield* open(system, file, flags, mode);
  try {
    return yield* use(fd);
  } finally {
    yield* close(system, fd);
  }
}
