/**
 * One file of frames. A frame's body is its own offset, the *mark*, and a JSON array of records. The
 * mark is the offset up to which the file had been fsynced when the frame was written. A file that
 * is complete ends with a *seal*.
 */
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { bodyAt, frameOf, HEADER_BYTES, textOf, wordAt } from "../frames.ts";
import { DataLossError, messageOf, NodeError } from "../node-error.ts";
import type { Disk, DiskFile } from "./disk.ts";

const SEAL = '"end"';
const WORDS_BYTES = 8;

/** Node reads no larger file at once. */
export const FILE_BYTES_MAX = 2 ** 31 - 1;

/** Overwriting zeros spares fdatasync a change of the file's size, which is a third of its cost. */
const PREALLOCATION = { min: 2 ** 10, max: 2 ** 18 };

export interface LogFolder {
  readonly disk: Disk;
  readonly folder: string;
  readonly owner: { readonly cluster: string; readonly node: number };
}

/** Seeds a file's CRCs, so that they fail under another name, and in another node's folder. */
export const seedOf = ({ owner }: LogFolder, name: string): number =>
  crc32(JSON.stringify([owner.cluster, owner.node, name]));

export const writeAll = (file: DiskFile, bytes: Uint8Array, position: number): void => {
  for (let done = 0; done < bytes.length;) {
    const written = file.write(done === 0 ? bytes : bytes.subarray(done), position + done);
    if (written <= 0) throw new Error("the disk accepts no more bytes");
    done += written;
  }
};

export class LogFile {
  /** The end of the last frame. */
  size: number;
  readonly #file: DiskFile;
  readonly #seed: number;
  #synced: number;
  #allocated: number;

  /** @param size the length of the frames that the file has, which must be fsynced */
  constructor(file: DiskFile, seed: number, size = 0) {
    this.#file = file;
    this.#seed = seed;
    this.size = size;
    this.#synced = size;
    this.#allocated = size;
  }

  get syncedBytes(): number {
    return this.#synced;
  }

  get unsyncedBytes(): number {
    return this.size - this.#synced;
  }

  write(json: string): void {
    const frame = frameOf(json, [this.size, this.#synced], this.#seed);
    if (this.size + frame.length > FILE_BYTES_MAX) throw new Error("a file would exceed 2 GiB");
    writeAll(this.#file, frame, this.size);
    this.size += frame.length;
  }

  /** Writes a frame that the next one overwrites. */
  writeInPlace(json: string): void {
    const { size } = this;
    this.write(json);
    this.size = size;
  }

  seal(): void {
    this.write(SEAL);
  }

  /** Extends the file with zeros once they are used up, unless writes are too large to gain. */
  preallocate(): void {
    if (this.size <= this.#allocated || this.unsyncedBytes > PREALLOCATION.max / 8) return;
    const length = Math.min(Math.max(this.size, PREALLOCATION.min), PREALLOCATION.max);
    writeAll(this.#file, Buffer.alloc(length), this.size);
    this.#allocated = this.size + length;
  }

  async sync(): Promise<void> {
    await this.#file.sync();
    this.#synced = this.size;
  }

  syncBlocking(): void {
    this.#file.syncBlocking();
    this.#synced = this.size;
  }

  close(): void {
    this.#file.close();
  }
}

export interface Contents {
  readonly path: string;
  readonly bytes: Uint8Array;
  /** The end of the valid frames, and the mark of the last. */
  readonly end: number;
  readonly mark: number;
  readonly isSealed: boolean;
}

/** For a file whose valid frames are known to end too early. */
export const damaged = ({ path, end }: Pick<Contents, "path" | "end">): NodeError => {
  const foreign = end === 0 ? ", or the file is another node's" : "";
  const why = `a frame that had been fsynced is missing or fails its check${foreign}`;
  return new DataLossError(`${path} is damaged at offset ${end}: ${why}. No file was changed`);
};

const frameAt = (bytes: Uint8Array, offset: number, seed: number): Uint8Array | null => {
  if (wordAt(bytes, offset + HEADER_BYTES) !== offset) return null;
  const body = bodyAt(bytes, offset, seed);
  return body !== null && body.length > WORDS_BYTES ? body : null;
};

/**
 * Passes on the records up to the first frame that is not valid. After a power loss, valid frames
 * may follow that one, but none whose mark is beyond it.
 * @throws NodeError if there is such a mark, or `take` throws
 */
export const readLogFile = (
  place: LogFolder,
  name: string,
  take: (json: unknown) => void,
): Contents => {
  const path = join(place.folder, name);
  const seed = seedOf(place, name);
  const bytes = place.disk.read(path);
  let end = 0;
  let mark = 0;
  for (let body; (body = frameAt(bytes, end, seed)) !== null;) {
    const start = end;
    const text = textOf(body.subarray(WORDS_BYTES));
    end += HEADER_BYTES + body.length;
    mark = wordAt(body, 4);
    if (text === SEAL) return { path, bytes, end, mark, isSealed: true };
    try {
      for (const json of JSON.parse(text) as unknown[]) take(json);
    } catch (error) {
      const problem = `a record at offset ${start} that the protocol does not accept`;
      throw new NodeError(`${path} has ${problem}: ${messageOf(error)}`);
    }
  }
  for (let offset = end + 1; offset < bytes.length; offset++) {
    const body = frameAt(bytes, offset, seed);
    if (body !== null && wordAt(body, 4) > end) throw damaged({ path, end });
  }
  return { path, bytes, end, mark, isSealed: false };
};
