/** Simulates the `FileHandle` that `open` of `node:fs/promises` returns. */
import { EventEmitter } from "node:events";
import { createInterface, type Interface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { getHandleReadArgs, getHandleWriteArgs } from "@jsonjoy.com/fs-node/lib/readWriteArgs.js";
import { unsupportedFeature } from "../kernel/refusal-reason.ts";
import { fchmod, fchown, fstat, futimes } from "./attribute-operations.ts";
import type { FsOperation, CallSequence } from "./call.ts";
import * as files from "./file-operations.ts";
import { asAsyncForm } from "./form-options.ts";
import type { FsCallback, Runner } from "./runner.ts";
import { STREAM_OPTIONS, type FileStreamClasses } from "./file-streams.ts";

const withoutPrototype = (fields: object): object => Object.assign(Object.create(null), fields);

const handleRead: FsOperation = function* (system, fd, into, ...rest) {
  const args = getHandleReadArgs(into, ...rest);
  return withoutPrototype({ bytesRead: yield* files.read(system, fd, args), buffer: args.buffer });
};

const handleWrite: FsOperation = function* (system, fd, buffer, ...rest) {
  const args = getHandleWriteArgs(buffer, ...rest);
  return withoutPrototype({
    bytesWritten: args === null ? 0 : yield* files.write(system, fd, args),
    buffer,
  });
};

const handleVectorOperation = (countName: string, operation: FsOperation): FsOperation =>
  function* (system, fd, buffers, position) {
    return withoutPrototype({
      [countName]: yield* operation(system, fd, buffers, position),
      buffers,
    });
  };

/**
 * The methods of `FileHandle` that run an `fs` operation on the handle's descriptor. `syscall` goes
 * into the error for a closed handle, and `length` is the method's arity in Node.
 */
const METHODS: Readonly<
  Record<string, readonly [syscall: string, operation: FsOperation, length: number]>
> = {
  appendFile: ["writeFile", files.appendIterable, 2],
  writeFile: ["writeFile", files.writeIterable, 2],
  readFile: ["readFile", files.readFile, 1],
  chmod: ["fchmod", fchmod, 1],
  chown: ["fchown", fchown, 2],
  utimes: ["futimes", futimes, 2],
  stat: ["fstat", asAsyncForm("fstat", fstat), 1],
  truncate: ["ftruncate", files.ftruncate, 0],
  sync: ["fsync", files.fsync, 0],
  datasync: ["fdatasync", files.fdatasync, 0],
  read: ["read", handleRead, 4],
  write: ["write", handleWrite, 4],
  readv: ["readv", handleVectorOperation("bytesRead", files.readv), 2],
  writev: ["writev", handleVectorOperation("bytesWritten", files.writev), 2],
};

export class FileHandle extends EventEmitter {
  readonly #runner: Runner;
  readonly #streams: () => FileStreamClasses;
  #fd: number;
  /** The number of unfinished operations and open streams. `close` waits until it is 0. */
  #userCount = 0;
  #onIdle: (() => void) | null = null;
  #closing: Promise<void> | null = null;

  /** @param streams returns the host's whole `node:fs`, which streams on this file need. */
  constructor(runner: Runner, streams: () => FileStreamClasses, fd: number) {
    super();
    this.#runner = runner;
    this.#streams = streams;
    this.#fd = fd;
  }

  get fd(): number {
    return this.#fd;
  }

  static {
    for (const [name, [syscall, operation, length]] of Object.entries(METHODS)) {
      const method = function (this: FileHandle, ...args: unknown[]): Promise<unknown> {
        return this.#run(syscall, operation, ...args);
      };
      Object.defineProperties(method, { name: { value: name }, length: { value: length } });
      Object.defineProperty(this.prototype, name, {
        value: method,
        writable: true,
        configurable: true,
      });
    }
  }

  createReadStream(options?: object): Readable {
    return this.#streams().ReadStream(undefined, { ...options, fd: this });
  }

  createWriteStream(options?: object): Writable {
    return this.#streams().WriteStream(undefined, { ...options, fd: this });
  }

  readLines(options?: object): Interface {
    return createInterface({ input: this.createReadStream(options), crlfDelay: Infinity });
  }

  readableWebStream(): never {
    return this.#runner.system.incarnation.refuse(
      unsupportedFeature("FileHandle.readableWebStream is not simulated"),
    );
  }

  /** As in Node, `close` is bound to its handle, so that it can be passed as a callback. */
  readonly close = (): Promise<void> => {
    if (this.#closing !== null) return this.#fd === -1 ? Promise.resolve() : this.#closing;

    this.#closing = new Promise((resolve) => {
      this.#onIdle = () => {
        resolve(this.#runner.runAsPromise(files.close(this.#runner.system, this.#fd)));
        this.#fd = -1;
      };
    });

    if (this.#userCount === 0) this.#onIdle?.();
    this.emit("close");
    return this.#closing;
  };

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /**
   * Attaches a stream to this handle, and returns the options for the stream. Closing either closes
   * the other, and the descriptor stays open until the stream has made its last call.
   */
  [STREAM_OPTIONS](stream: { close: () => void }): object {
    const closeFile = (_: number, done: FsCallback): void => {
      this.#release();
      this.close().then(() => done(null), done);
    };
    this.#userCount++;
    this.once("close", () => stream.close());
    return { fd: this.#fd, fs: Object.create(this.#streams(), { close: { value: closeFile } }) };
  }

  #release(): void {
    if (--this.#userCount === 0) this.#onIdle?.();
  }

  #run(syscall: string, operation: FsOperation, ...args: unknown[]): Promise<unknown> {
    if (this.#fd === -1)
      return Promise.reject(Object.assign(new Error("file closed"), { code: "EBADF", syscall }));
    return this.#runner.runAsPromise(
      this.#keepOpenDuring(operation(this.#runner.system, this.#fd, ...args)),
    );
  }

  *#keepOpenDuring(calls: CallSequence<unknown>): CallSequence<unknown> {
    this.#userCount++;
    try {
      return yield* calls;
    } finally {
      this.#release();
    }
  }
}
