/** Streams a log from a file, a pipe or standard input, compressed or not. */
import { closeSync, constants, createReadStream, openSync } from "node:fs";
import { Socket } from "node:net";
import { pipeline } from "node:stream/promises";
import { setTimeout } from "node:timers/promises";
import { createGunzip } from "node:zlib";
import { UsageError } from "../../base/errors.ts";
import type { LogSource, ParsedLine } from "../../results/log.ts";
import { whyUnreadable } from "../files/text-file.ts";
import { CHUNK, chunksOf } from "../histories/history-bytes.ts";
import { LogDecoder, type Reading } from "./log-decoder.ts";
import { inPath, statOf } from "./log-files.ts";

type Bytes = Iterable<Buffer> | AsyncIterable<Buffer>;
type Batches = AsyncGenerator<readonly ParsedLine[], void>;

/**
 * @param file a path, or `-` for standard input.
 * @param ending stops the reading of a pipe, which has no end to wait for.
 */
export const logSourceOf = (file: string, reading: Reading, ending?: AbortSignal): LogSource => {
  if (file !== "-" && statOf(file).isFile())
    return { name: file, batches: batchesOf(file, fileBytes(file), reading) };
  const name = file === "-" ? "stdin" : file;
  return { name, batches: neverBlocking(batchesOf(name, pipeBytes(file), reading), ending) };
};

function* fileBytes(file: string): Generator<Buffer> {
  const descriptor = openSync(file, "r");
  try {
    yield* chunksOf(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

const pipeBytes = (file: string): Bytes => {
  if (file === "-") return process.stdin;
  if (!statOf(file).isFIFO()) return createReadStream(file);
  // A file stream would block a thread of Node's pool, and with it the exit of the process.
  const fd = inPath(file, () => openSync(file, constants.O_RDONLY | constants.O_NONBLOCK));
  return new Socket({ fd, writable: false });
};

async function* batchesOf(name: string, bytes: Bytes, reading: Reading): Batches {
  const decoder = new LogDecoder(name, reading);
  const { parser } = decoder;
  try {
    for await (const chunk of uncompressed(withHead(bytes))) {
      const batch = decoder.push(chunk);
      if (batch.length > 0) yield batch;
    }
  } catch (error) {
    if (error instanceof UsageError) throw error;
    const isOfZlib = String(Object(error).code).startsWith("Z_");
    const what = isOfZlib ? `damaged gzip after line ${parser.lines}: ` : "";
    throw new UsageError(`${name}: ${what}${whyUnreadable(error)}`);
  }
  const last = parser.end();
  if (last.length > 0) yield last;
  if (parser.lines === 0) reading.warn(`${name}: the log is empty`);
}

/** Makes the first chunk long enough to tell the compression and the encoding. */
async function* withHead(bytes: Bytes): AsyncGenerator<Buffer, void> {
  let head: Buffer | null = Buffer.alloc(0);
  for await (const chunk of bytes) {
    if (head === null) yield chunk;
    else if ((head = Buffer.concat([head, chunk])).length >= 4) {
      yield head;
      head = null;
    }
  }
  if (head !== null && head.length > 0) yield head;
}

async function* uncompressed(chunks: AsyncGenerator<Buffer, void>): AsyncGenerator<Buffer> {
  const { value: head } = await chunks.next();
  if (head === undefined) return;
  const all = (async function* () {
    yield head;
    yield* chunks;
  })();
  try {
    if (head[0] !== 0x1f || head[1] !== 0x8b) return yield* all;
    const gunzip = createGunzip({ chunkSize: CHUNK });
    // An error of the pipeline also ends the iteration over its last stream.
    pipeline(all, gunzip).catch(() => {});
    yield* gunzip;
  } finally {
    void chunks.return();
  }
}

/** How long a pipe may keep the check from its other logs and its limits. */
const PATIENCE_MS = 5;

/** Once a pipe is to end: the batches that it may still hold, and how long each may take. */
const [LAST_BATCHES, LAST_PATIENCE_MS] = [64, 100];

/** Yields empty batches while the next one is late. */
async function* neverBlocking(batches: Batches, ending?: AbortSignal): Batches {
  const isEnding = (): boolean => ending?.aborted === true;
  for (let left = LAST_BATCHES; left > 0; left -= Number(isEnding())) {
    const state = { next: batches.next(), isSettled: false };
    const settled = Promise.allSettled([state.next]).then(() => (state.isSettled = true));
    await Promise.race([settled, setTimeout(PATIENCE_MS)]);
    while (!state.isSettled && !isEnding()) yield [];
    if (!state.isSettled) await Promise.race([settled, setTimeout(LAST_PATIENCE_MS)]);
    if (!state.isSettled) return;
    const { done, value } = await state.next;
    if (done === true) return;
    yield value;
  }
}
