/** Node's own file streams, which make their calls through an object of our choice. */
import fs from "node:fs";
import type { Readable, Writable } from "node:stream";
import { optionsOf } from "./arguments.ts";

/** Taken before any guard replaces them. */
const REAL = { ReadStream: fs.ReadStream, WriteStream: fs.WriteStream };

/** The default of a write stream depends on the version of Node, and would change schedules. */
const HIGH_WATER_MARK = 64 * 1024;

/** The method by which a `FileHandle` lets a stream use it in place of a descriptor. */
export const STREAM_OPTIONS = Symbol("the options of a stream on this file");

type Constructor<T> = (path: unknown, options?: unknown) => T;

export interface Streams {
  readonly ReadStream: Constructor<Readable>;
  readonly WriteStream: Constructor<Writable>;
}

/**
 * Plain functions, as in Node: they work without `new`, and graceful-fs applies them to objects of
 * its own.
 * @param calls the callback forms of `node:fs`, looked up at each call so that patches apply.
 */
export const streamsOn = (calls: object): Streams => ({
  ReadStream: subclassOf(REAL.ReadStream, calls),
  WriteStream: subclassOf(REAL.WriteStream, calls),
});

const subclassOf = <T>(real: Function, calls: object): Constructor<T> => {
  function FileStream(this: unknown, path: unknown, given?: unknown): T {
    const stream = this instanceof FileStream ? this : Object.create(FileStream.prototype);
    const options: Record<string, unknown> = {};
    const all = optionsOf(given);
    // Node also reads inherited options.
    for (const key in all) options[key] = all[key];
    options["highWaterMark"] ??= HIGH_WATER_MARK;
    options["fs"] ??= calls;
    const file = options["fd"] as { [STREAM_OPTIONS]?: (stream: unknown) => object } | null;
    Reflect.apply(real, stream, [path, Object.assign(options, file?.[STREAM_OPTIONS]?.(stream))]);
    return stream;
  }
  FileStream.prototype = Object.create(real.prototype);
  return FileStream;
};
