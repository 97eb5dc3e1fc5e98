/**
 * File streams on the simulated disk. They are Node's own `ReadStream` and `WriteStream`, whose
 * option `fs` redirects their calls to the host's simulated `node:fs`.
 */
import fs from "node:fs";
import type { Readable, Writable } from "node:stream";
import { currentIncarnation } from "../kernel/context.ts";
import { optionsOf } from "./arguments.ts";

/** Node's stream classes, saved before a search can patch the real `node:fs`. */
const REAL_CLASSES = { ReadStream: fs.ReadStream, WriteStream: fs.WriteStream };

/**
 * The default buffer size of a file stream, in bytes. It is fixed, so that a replay token gives the
 * same run on every version of Node.
 */
const highWaterMarkOf = (realClass: Function): number => {
  const isSmall =
    realClass === REAL_CLASSES.WriteStream &&
    currentIncarnation()?.run.compatibility.hasSmallWriteBuffer;
  return (isSmall ? 16 : 64) * 1024;
};

/**
 * The key of the method that a stream calls if its option `fd` is a `FileHandle`. The method
 * returns the options with which the stream uses that handle's descriptor.
 */
export const STREAM_OPTIONS = Symbol("the options of a stream on this file");

type Constructor<T> = (path: unknown, options?: unknown) => T;

export interface FileStreamClasses {
  readonly ReadStream: Constructor<Readable>;
  readonly WriteStream: Constructor<Writable>;
}

/**
 * Creates a host's `fs.ReadStream` and `fs.WriteStream`. As in Node they are plain functions, since
 * they must work without `new`, and graceful-fs applies them to its own objects.
 * @param simulatedFs the host's `node:fs`. Streams look up its functions at each call, so that a
 * library's patches apply.
 */
export const createFileStreamClasses = (simulatedFs: object): FileStreamClasses => ({
  ReadStream: subclassOf(REAL_CLASSES.ReadStream, simulatedFs),
  WriteStream: subclassOf(REAL_CLASSES.WriteStream, simulatedFs),
});

const subclassOf = <T>(realClass: Function, simulatedFs: object): Constructor<T> => {
  function FileStream(this: unknown, path: unknown, rawOptions?: unknown): T {
    const stream = this instanceof FileStream ? this : Object.create(FileStream.prototype);

    const options: Record<string, unknown> = {};
    const userOptions = optionsOf(rawOptions);
    // Copy with `for...in`, since Node's streams also honour options that the object inherits.
    for (const key in userOptions) options[key] = userOptions[key];
    options["highWaterMark"] ??= highWaterMarkOf(realClass);
    options["fs"] ??= simulatedFs;

    const file = options["fd"] as { [STREAM_OPTIONS]?: (stream: unknown) => object } | null;
    Reflect.apply(realClass, stream, [
      path,
      Object.assign(options, file?.[STREAM_OPTIONS]?.(stream)),
    ]);
    return stream;
  }
  FileStream.prototype = Object.create(realClass.prototype);
  return FileStream;
};
