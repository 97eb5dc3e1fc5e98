/** The log of a Kafka replica, with its high watermark. */
import { EpochCache } from "./epoch-cache.ts";
import type { DiskRecord, Entry, EpochEnd } from "./values.ts";

/** Bounds a read of records that are too short to reach its limit. */
const READ_COUNT_MAX = 4096;

export class Log {
  readonly #entries: Entry[] = [];
  readonly #epochs = new EpochCache();
  #highWatermark = 0;
  #unwritten: DiskRecord[] = [];

  get entries(): readonly Entry[] {
    return this.#entries;
  }

  /** The log end offset: the offset of the next record. */
  get end(): number {
    return this.#entries.length;
  }

  get lastEpoch(): number {
    return this.#epochs.last;
  }

  /** The high watermark: all records before this offset are acknowledged. */
  get highWatermark(): number {
    return this.#highWatermark;
  }

  endOf(epoch: number): EpochEnd {
    return this.#epochs.endOf(epoch, this.end);
  }

  /** Reads records from an offset, up to a size limit. The first record may exceed the limit. */
  read(offset: number, lengthMax: number): readonly Entry[] {
    let end = offset;
    let length = 0;
    while (end < Math.min(this.end, offset + READ_COUNT_MAX)) {
      length += this.#entries[end]!.data.length;
      if (length > lengthMax && end > offset) break;
      end++;
    }
    return this.#entries.slice(offset, end);
  }

  append(entries: readonly Entry[]): void {
    if (entries.length > 0) this.#write({ kind: "entries", offset: this.end, entries });
  }

  truncate(end: number): void {
    if (end < this.end) this.#write({ kind: "entries", offset: end, entries: [] });
  }

  /** Raises the high watermark. Only log truncation ever lowers it. */
  raise(highWatermark: number): void {
    const next = Math.min(highWatermark, this.end);
    if (next > this.#highWatermark) this.#write({ kind: "high-watermark", highWatermark: next });
  }

  /** Applies a disk record to the in-memory log. */
  restore(record: DiskRecord): void {
    if (record.kind === "entries") this.#replace(record.offset, record.entries);
    if (record.kind === "high-watermark") this.#highWatermark = record.highWatermark;
  }

  takeUnwritten(): readonly DiskRecord[] {
    const records = this.#unwritten;
    this.#unwritten = [];
    return records;
  }

  #write(record: DiskRecord): void {
    this.restore(record);
    this.#unwritten.push(record);
  }

  #replace(offset: number, entries: readonly Entry[]): void {
    this.#entries.length = offset;
    this.#epochs.truncate(offset);
    this.#highWatermark = Math.min(this.#highWatermark, offset);
    for (const entry of entries) {
      this.#epochs.append(entry.epoch, this.end);
      this.#entries.push(entry);
    }
  }
}
