/** Opens the bytes of a history so that they can be read several times, without holding them. */
import { closeSync, fstatSync, openSync, readSync, unlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { createGunzip } from "node:zlib";
import { UsageError } from "../../base/errors.ts";
import { MAX_BYTES, MAX_EXPANSION, MAX_RECORD } from "../../histories/formats/limits.ts";
import { whyUnreadable } from "../files/text-file.ts";

/**
 * Opens a file, or standard input for `-`. What comes from a pipe or is compressed with gzip is
 * copied to a temporary file. The caller closes the descriptor.
 * @throws UsageError
 */
export const openBytes = async (file: string): Promise<number> => {
  let descriptor: number | undefined;
  const replaceBy = async (copying: Promise<number>): Promise<number> => {
    const copy = await copying;
    if (descriptor !== undefined) closeSync(descriptor);
    return copy;
  };
  try {
    descriptor = file === "-" ? await copyOf(process.stdin) : openSync(file, "r");
    if (!fstatSync(descriptor).isFile())
      descriptor = await replaceBy(copyOf(chunksOf(descriptor, null)));
    if (headOf(descriptor).startsWith("\x1f\x8b"))
      descriptor = await replaceBy(gunzipped(descriptor));
    assertText(headOf(descriptor));
    if (fstatSync(descriptor).size > MAX_BYTES) throw new UsageError(TOO_LARGE);
    return descriptor;
  } catch (error) {
    if (descriptor !== undefined) closeSync(descriptor);
    throw new UsageError(whyUnreadable(error));
  }
};

/** Small enough that the text of a chunk is allocated in the young generation. */
export const CHUNK = 2 ** 16;

/** @param start the offset to read from; null for a pipe. */
export function* chunksOf(descriptor: number, start: number | null = 0): Generator<Buffer> {
  for (let position = start; ;) {
    const chunk = Buffer.allocUnsafe(CHUNK);
    const length = readSync(descriptor, chunk, 0, CHUNK, position);
    if (length === 0) return;
    if (position !== null) position += length;
    yield chunk.subarray(0, length);
  }
}

const headOf = (descriptor: number): string => {
  const [head] = chunksOf(descriptor);
  return head?.toString("latin1", 0, 512) ?? "";
};

const TOO_LARGE = `larger than ${MAX_BYTES / 2 ** 30} GiB, which is the limit`;

/** @param check is called with the number of bytes so far, and may throw. */
const copyOf = async (
  chunks: Iterable<Buffer> | AsyncIterable<Buffer>,
  check?: (size: number) => void,
): Promise<number> => {
  const path = join(tmpdir(), `strategos-${crypto.randomUUID()}`);
  const descriptor = openSync(path, "wx+", 0o600);
  // Without a name, the file disappears however the process ends.
  unlinkSync(path);
  try {
    let size = 0;
    for await (const chunk of chunks) {
      if (size === 0 && chunk[0] !== 0x1f) assertText(chunk.toString("latin1", 0, 512));
      size += chunk.length;
      if (size > MAX_BYTES) throw new UsageError(TOO_LARGE);
      check?.(size);
      writeFileSync(descriptor, chunk);
    }
    return descriptor;
  } catch (error) {
    closeSync(descriptor);
    throw error;
  }
};

const gunzipped = async (descriptor: number): Promise<number> => {
  const gunzip = createGunzip({ chunkSize: CHUNK });
  // An error of the pipeline also ends the iteration over its last stream.
  pipeline(chunksOf(descriptor), gunzip).catch(() => {});
  try {
    return await copyOf(gunzip, (size) => {
      if (size > MAX_RECORD && size > MAX_EXPANSION * gunzip.bytesWritten)
        throw new UsageError(
          `gzip that expands more than ${MAX_EXPANSION} times, which is the limit`,
        );
    });
  } catch (error) {
    const isOfZlib =
      error instanceof Error && "code" in error && String(error.code).startsWith("Z_");
    throw isOfZlib ? new UsageError(`damaged gzip: ${error.message}`) : error;
  }
};

const ARCHIVE = "is not supported: unpack it first";

/** Binary formats, by their first bytes. */
const UNSUPPORTED: readonly (readonly [test: (head: string) => boolean, why: string])[] = [
  [
    (head) => head.startsWith("JEPSEN\0"),
    "Jepsen's binary test.jepsen is not supported: check the history.edn of the same run",
  ],
  [(head) => head.startsWith("PK\x03\x04"), `zip ${ARCHIVE}`],
  [(head) => head.startsWith("ustar", 257), `tar ${ARCHIVE}`],
  [(head) => head.startsWith("\x28\xb5\x2f\xfd"), `zstd ${ARCHIVE}`],
  [(head) => head.startsWith("\xfd7zXZ"), `xz ${ARCHIVE}`],
  [(head) => /^BZh\d1AY/.test(head), `bzip2 ${ARCHIVE}`],
  [(head) => head.startsWith("\x1f\x8b"), `gzip inside gzip ${ARCHIVE}`],
  [(head) => head.includes("\0".repeat(8)), "binary data is not supported: expected text"],
];

/** @param head the first 512 bytes, as Latin-1. @throws UsageError */
export const assertText = (head: string): void => {
  const [, why] = UNSUPPORTED.find(([test]) => test(head)) ?? [];
  if (why !== undefined) throw new UsageError(why);
};
