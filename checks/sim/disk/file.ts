/** A regular file: what readers see, what is durable, and what a power loss may leave of the rest. */
import { Inode, S_IFREG } from "./inode.ts";

/** The unit that a device writes atomically, in bytes. */
const SECTOR = 512;

/** A write, or without bytes a truncation to `at`. */
interface Change {
  readonly at: number;
  readonly bytes: Buffer | null;
  readonly sizeBefore: number;
}

/**
 * What becomes of the unsynced changes to a file in a power loss.
 * - `lost`, `kept`: none or all of them reach the device;
 * - `first N`: that many do, such as the truncation that precedes a rewrite;
 * - `torn`: all do, but the last write only in part;
 * - `zeroed`: the new size does, but no data;
 * - `reordered`: all do, except in the first sector that was written.
 */
export type Fate = "lost" | "kept" | `first ${number}` | "torn" | "zeroed" | "reordered";

/** Of many unsynced changes, a power loss keeps at most this many, or loses at most this many. */
const MAX_PREFIX = 4;

/** The fates that keep some, but not all, of a number of changes. */
export const prefixesOf = (changes: number): `first ${number}`[] =>
  Array.from({ length: changes - 1 }, (_, index) => index + 1)
    .filter((kept) => kept <= MAX_PREFIX || changes - kept <= MAX_PREFIX)
    .map((kept) => `first ${kept}` as const);

/** How many changes a fate keeps, whole or in part. */
export const keptBy = (fate: Fate, changes: number): number => {
  if (fate === "lost") return 0;
  return fate.startsWith("first ") ? Number(fate.slice("first ".length)) : changes;
};

const EMPTY = Buffer.alloc(0);

/** A growable array of bytes. */
class Bytes {
  size = 0;
  #buffer = EMPTY;

  view(start = 0, end = this.size): Buffer {
    return this.#buffer.subarray(Math.min(start, this.size), Math.min(end, this.size));
  }

  resize(size: number): void {
    if (size > this.#buffer.length) {
      const larger = Buffer.allocUnsafe(Math.max(size, 2 * this.size));
      this.#buffer.copy(larger, 0, 0, this.size);
      this.#buffer = larger;
    }
    if (size > this.size) this.#buffer.fill(0, this.size, size);
    this.size = size;
  }

  write(at: number, bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    if (at + bytes.length > this.size) this.resize(at + bytes.length);
    this.#buffer.set(bytes, at);
  }
}

export class File extends Inode {
  #cached = new Bytes();
  readonly #durable = new Bytes();
  #unsynced: Change[] = [];

  constructor(ino: number, permissions: number, now: number) {
    super(ino, S_IFREG | permissions, now);
  }

  get size(): number {
    return this.#cached.size;
  }

  /** The bytes in a range, which later changes overwrite. */
  view(start?: number, end?: number): Buffer {
    return this.#cached.view(start, end);
  }

  write(at: number, bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    this.#unsynced.push({ at, bytes: Buffer.from(bytes), sizeBefore: this.size });
    this.#cached.write(at, bytes);
  }

  truncate(size: number): void {
    if (size === this.size) return;
    this.#unsynced.push({ at: size, bytes: null, sizeBefore: this.size });
    this.#cached.resize(size);
  }

  /** Writes back whole sectors, so it also saves dropped data that shares one with a later write. */
  sync(): void {
    const changes = this.#unsynced.splice(0);
    for (const { at, bytes } of changes) if (bytes === null) this.#durable.resize(at);
    this.#durable.resize(this.size);
    for (const { at, bytes } of changes) {
      if (bytes === null) continue;
      const start = sectorOf(at);
      this.#durable.write(start, this.view(start, sectorOf(at + bytes.length - 1) + SECTOR));
    }
  }

  get hasUnsyncedWrites(): boolean {
    return this.#unsynced.some(({ bytes }) => bytes !== null);
  }

  /** As Linux does when fsync fails: the data stays readable, but is never written back. */
  dropUnsyncedWrites(): void {
    this.#unsynced = this.#unsynced.filter(({ bytes }) => bytes === null);
  }

  /** The fates that the unsynced changes can meet, besides `lost`. */
  fates(): Fate[] {
    const changes = this.#unsynced;
    if (changes.length === 0) return [];
    const fates: Fate[] = ["kept", ...prefixesOf(changes.length)];
    const writes = changes.filter(({ bytes }) => bytes !== null);
    const first = firstSector(writes);
    if (tornLength(changes.at(-1)!) > 0) fates.push("torn");
    if (writes.some((write) => endOf(write) > write.sizeBefore)) fates.push("zeroed");
    if (writes.some((write) => endOf(write) > first + SECTOR)) fates.push("reordered");
    return fates;
  }

  /** Empties the cache, after some of the unsynced changes have reached the device. */
  losePower(fate: Fate): void {
    const durable = this.#durable;
    const changes = this.#unsynced.splice(0).filter((_, at, all) => at < keptBy(fate, all.length));
    const savedFrom = fate === "reordered" ? firstSector(changes) + SECTOR : 0;
    for (const change of changes) {
      const { at, bytes } = change;
      if (bytes === null) durable.resize(at);
      else if (fate === "torn" && change === changes.at(-1))
        durable.write(at, bytes.subarray(0, tornLength(change)));
      else {
        const skipped = fate === "zeroed" ? bytes.length : Math.max(0, savedFrom - at);
        durable.resize(Math.max(durable.size, endOf(change)));
        durable.write(at + skipped, bytes.subarray(skipped));
      }
    }
    this.#cached = new Bytes();
    this.#cached.write(0, durable.view());
  }
}

const sectorOf = (position: number): number => position - (position % SECTOR);

const endOf = ({ at, bytes }: Change): number => at + (bytes?.length ?? 0);

const firstSector = (changes: readonly Change[]): number =>
  changes.reduce(
    (first, { at, bytes }) => (bytes ? Math.min(first, sectorOf(at)) : first),
    Infinity,
  );

/**
 * How much of a torn write survives; 0 if it cannot tear. An append can end anywhere, as it may
 * straddle two sectors in a longer file. Data that is overwritten in place tears only between them.
 */
const tornLength = (change: Change): number => {
  const { at, bytes, sizeBefore } = change;
  if (bytes === null) return 0;
  const end = endOf(change);
  if (end > sizeBefore) return Math.floor((Math.max(at, sizeBefore) + end) / 2) - at;
  const boundary = Math.max(sectorOf(at) + SECTOR, sectorOf(Math.floor((at + end) / 2)));
  return boundary < end ? boundary - at : 0;
};
