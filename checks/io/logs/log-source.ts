/** Streams a log from a file, a pipe or standard input, compressed or not. */
import { constants, createReadStream, openSync } from "node:fs";
import { Socket } from "node:net";
import { setTimeout } from "node:timers/promises";
import { LogParser, type Warn } from "../../validate/input/log-parser.ts";
import { UsageError } from "../../base/errors.ts";
import type { LogSource, ParsedLine } from "../../results/log.ts";
import { assertText, type Bytes, fileBytes, isDamagedGzip, uncompressed } from "../files/bytes.ts";
import { inPath, whyUnreadable, withinFile } from "../files/errors.ts";
import { type Decode, lenientDecoderFor } from "../files/text.ts";
import { statOf } from "./log-files.ts";

type Batches = AsyncGenerator<readonly ParsedLine[], void>;

/**
 * Opens a log as a stream of batches of parsed lines.
 * @param file a path, or `-` for standard input.
 * @param ending stops the reading of a pipe, which has no end to wait for.
 */
export const logSourceOf = (
  file: string,
  reading: LogReadOptions,
  ending?: AbortSignal,
): LogSource => {
  if (file !== "-" && statOf(file).isFile())
    return { name: file, batches: batchesOf(file, fileBytes(file), reading) };
  const name = file === "-" ? "stdin" : file;
  return { name, batches: neverBlocking(batchesOf(name, pipeBytes(file), reading), ending) };
};

const pipeBytes = (file: string): Bytes => {
  if (file === "-") return process.stdin;
  if (!statOf(file).isFIFO()) return createReadStream(file);
  // Read a named pipe as a non-blocking socket. A file stream would wait for data in a thread of
  // Node's pool, and so keep the process from exiting.
  const fd = inPath(file, () => openSync(file, constants.O_RDONLY | constants.O_NONBLOCK));
  return new Socket({ fd, writable: false });
};

async function* batchesOf(name: string, bytes: Bytes, reading: LogReadOptions): Batches {
  const decoder = new LogDecoder(name, reading);
  const { parser } = decoder;
  try {
    for await (const chunk of uncompressed(bytes)) {
      const batch = decoder.push(chunk);
      if (batch.length > 0) yield batch;
    }
  } catch (error) {
    if (error instanceof UsageError) throw error;
    const what = isDamagedGzip(error) ? `damaged gzip after line ${parser.lines}: ` : "";
    throw new UsageError(`${name}: ${what}${whyUnreadable(error)}`);
  }

  const last = parser.end();
  if (last.length > 0) yield last;
  if (parser.lines === 0) reading.warn(`${name}: the log is empty`, null);
}

/** How long to wait for a pipe, before the check turns to its other logs and to its time limit. */
const WAIT_MS = 5;

/** The most batches that are still read from a pipe after the request to stop. */
const FINAL_BATCHES = 64;
/** How long to wait for each remaining batch of a pipe after the request to stop. */
const FINAL_WAIT_MS = 100;

/**
 * Yields the batches of log lines from a pipe, and an empty batch whenever none arrives in time, so
 * that the consumer never blocks on a silent pipe.
 */
async function* neverBlocking(batches: Batches, ending?: AbortSignal): Batches {
  const isEnding = (): boolean => ending?.aborted === true;
  for (let left = FINAL_BATCHES; left > 0; left -= Number(isEnding())) {
    const state = { next: batches.next(), isSettled: false };
    const settled = Promise.allSettled([state.next]).then(() => (state.isSettled = true));
    await Promise.race([settled, setTimeout(WAIT_MS)]);
    while (!state.isSettled && !isEnding()) yield [];

    if (!state.isSettled) await Promise.race([settled, setTimeout(FINAL_WAIT_MS)]);
    if (!state.isSettled) return;
    const { done, value } = await state.next;
    if (done === true) return;
    yield value;
  }
}

export interface LogReadOptions {
  /**
   * The log's text encoding, as `TextDecoder` names it. By default, UTF-8, 16 or 32 is detected.
   */
  readonly encoding?: string | undefined;
  readonly warn: Warn;
}

/** Turns the bytes of a log into parsed lines, as they arrive. */
export class LogDecoder {
  readonly parser: LogParser;
  readonly #name: string;
  readonly #encoding: string | undefined;
  #decode: Decode | undefined;

  constructor(name: string, { encoding, warn }: LogReadOptions) {
    this.parser = new LogParser(name, warn);
    this.#name = name;
    this.#encoding = encoding;
  }

  /** Decodes the next bytes, and returns the lines that they complete. @throws UsageError */
  push(bytes: Buffer): ParsedLine[] {
    const { lines } = this.parser;
    const place = lines === 0 ? this.#name : `${this.#name}, after line ${lines}`;
    const text = withinFile(place, () => {
      if (this.#decode === undefined) {
        assertText(bytes);
        this.#decode = lenientDecoderFor(bytes, this.#encoding);
      }
      // The decoder is never flushed: if the log ends within a character, its last line is cut off
      // anyway, so the leftover bytes do not matter.
      return this.#decode(bytes, false);
    });
    return this.parser.push(text);
  }
}
