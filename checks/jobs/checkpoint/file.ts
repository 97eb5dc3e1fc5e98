/**
 * Reads and writes a checkpoint file. It consists of a text line with the format version, a
 * sequence of named blocks, and a CRC-32 of everything before. A block holds the length of its
 * name, the length of its data, the name and the data. Numbers are 32-bit little-endian. The first
 * block is a JSON header. Files can be large, so they are streamed.
 */
import { closeSync, fstatSync, fsyncSync, openSync, readSync, writeFileSync } from "node:fs";
import { crc32 } from "node:zlib";
import { fileBytes } from "../../io/files/bytes.ts";
import type { Block } from "../../results/checkpoints.ts";

/**
 * The version of the checkpoint format. Raise it if the content of checkpoints changes, or if the
 * same model gets different states or findings. In the second case, also list the changed feature
 * in `checks/engine/checkpoint/format-changes.ts`, so that older checkpoints of models with that
 * feature are not restored.
 */
export const CHECKPOINT_FORMAT = 6;
/** The supported format versions. They share the block layout and the length of the first line. */
const READABLE = /^[1-6]$/;

const FIRST_LINE = Buffer.from(`strategos checkpoint, format ${CHECKPOINT_FORMAT}\n`);
const ANY_FIRST_LINE = /^strategos checkpoint, format (\d+)\n/;
const WORD_BYTES = 4;
const CHUNK_BYTES = 2 ** 20;

/** Writes a checkpoint file, flushes it to disk, and returns its checksum. I/O errors propagate. */
export const writeCheckpoint = (file: string, header: object, blocks: Iterable<Block>): number => {
  const descriptor = openSync(file, "w");
  let checksum = 0;
  const write = (bytes: Uint8Array): void => {
    writeFileSync(descriptor, bytes);
    checksum = crc32(bytes, checksum);
  };
  const writeBlock = (part: string, bytes: Uint8Array): void => {
    write(
      Buffer.concat([
        encodeWord(Buffer.byteLength(part)),
        encodeWord(bytes.length),
        Buffer.from(part),
      ]),
    );
    write(bytes);
  };

  try {
    write(FIRST_LINE);
    writeBlock("header", Buffer.from(JSON.stringify(header)));
    for (const block of blocks) writeBlock(block.part, block.bytes());
    writeFileSync(descriptor, encodeWord(checksum));
    fsyncSync(descriptor);
    return checksum;
  } finally {
    closeSync(descriptor);
  }
};

const encodeWord = (number: number): Buffer => {
  const bytes = Buffer.alloc(WORD_BYTES);
  bytes.writeUInt32LE(number);
  return bytes;
};

/** Returns the format version in a checkpoint's first line; undefined if that line is malformed. */
export const formatOf = (file: string): string | undefined => {
  const [head] = fileBytes(file);
  return ANY_FIRST_LINE.exec(head?.toString("utf8", 0, 2 * FIRST_LINE.length) ?? "")?.[1];
};

/**
 * Verifies the checksum of a checkpoint file, and returns its format, checksum and header. Returns
 * null if the file is damaged, and an error message if its format is not supported.
 * @throws Error if the file cannot be read.
 */
export const inspectCheckpoint = (file: string) => {
  const format = formatOf(file);
  if (format === undefined) return null;
  if (!READABLE.test(format))
    return `it has format ${format}, and this strategos reads 1 to ${CHECKPOINT_FORMAT}`;

  const reader = new Reader(file);
  try {
    let checksum = 0;
    for (let at = 0; at < reader.end; at += CHUNK_BYTES)
      checksum = crc32(reader.read(at, Math.min(CHUNK_BYTES, reader.end - at)), checksum);
    if (!reader.read(reader.end, WORD_BYTES).equals(encodeWord(checksum))) return null;

    const [header] = reader.blocks();
    const json: unknown = JSON.parse(String(header!.bytes()));
    return { format: Number(format), checksum, header: json };
  } finally {
    reader.close();
  }
};

/** Yields the data blocks of a checkpoint file that `inspectCheckpoint` has verified. */
export function* blocksIn(file: string): Generator<Block> {
  const reader = new Reader(file);
  try {
    for (const block of reader.blocks()) if (block.part !== "header") yield block;
  } finally {
    reader.close();
  }
}

class Reader {
  /** The file offset at which the blocks end and the checksum begins. */
  readonly end: number;
  readonly #descriptor: number;
  #buffer = Buffer.alloc(0);

  constructor(file: string) {
    this.#descriptor = openSync(file, "r");
    this.end = fstatSync(this.#descriptor).size - WORD_BYTES;
  }

  /** Reads `length` bytes, or fewer at the end of the file. The next call overwrites the result. */
  read(at: number, length: number): Buffer {
    if (length > this.#buffer.length) this.#buffer = Buffer.allocUnsafe(length);
    let done = 0;
    for (let bytesRead = 1; bytesRead > 0 && done < length; done += bytesRead)
      bytesRead = readSync(this.#descriptor, this.#buffer, done, length - done, at + done);
    return this.#buffer.subarray(0, done);
  }

  *blocks(): Generator<Block> {
    for (let at = FIRST_LINE.length; at < this.end;) {
      const lengths = this.read(at, 2 * WORD_BYTES);
      const nameLength = lengths.readUInt32LE(0);
      const length = lengths.readUInt32LE(WORD_BYTES);
      const start = at + 2 * WORD_BYTES + nameLength;
      const part = this.read(start - nameLength, nameLength).toString();
      yield { part, bytes: () => this.read(start, length) };
      at = start + length;
    }
  }

  close(): void {
    closeSync(this.#descriptor);
  }
}
