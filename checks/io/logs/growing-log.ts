/** Follows one log file for `validate --follow`, while a running program writes and rotates it. */
import { closeSync, fstatSync, openSync, readSync, statSync } from "node:fs";
import { logCaveat } from "../../results/log-caveats.ts";
import type { LogSource, ParsedLine } from "../../results/log.ts";
import { CHUNK } from "../files/bytes.ts";
import { inPath } from "../files/errors.ts";
import { inodeOf } from "./log-files.ts";
import { LogDecoder, type LogReadOptions } from "./log-source.ts";

/**
 * Each read of the log file starts this many bytes before the end of the previous read. If these
 * bytes have changed, the file was truncated and has grown back.
 */
const OVERLAP = 1024;
const NEWLINE = 10;

/** Reads a file while it grows, and through truncation and rotation, as `tail -F` does. */
export class GrowingLog implements LogSource {
  readonly name: string;
  readonly batches: Iterable<readonly ParsedLine[]> = this.#batches();
  /** The device and inode of each file that has had this log's name, with the current file last. */
  readonly identities: string[] = [];
  readonly #reading: LogReadOptions;
  #descriptor: number;
  #decoder: LogDecoder;
  #position = 0;
  #overlap: Buffer = Buffer.alloc(0);
  #limit = Infinity;

  /** Opens the log file. @throws UsageError if it cannot be read */
  constructor(name: string, reading: LogReadOptions) {
    this.name = name;
    this.#reading = reading;
    this.#descriptor = this.#open();
    this.#decoder = new LogDecoder(name, reading);
  }

  /**
   * Stops following the file: reading ends at its present size. Returns the number of unread bytes.
   */
  finish(): number {
    this.#limit = fstatSync(this.#descriptor).size;
    return this.#limit - this.#position;
  }

  close(): void {
    closeSync(this.#descriptor);
  }

  *#batches(): Generator<readonly ParsedLine[]> {
    for (;;) {
      // Test for rotation before reading, or lines written between the read and the test would be
      // lost.
      const isLast = this.#limit < Infinity || this.#isReplaced();
      for (let bytes = this.#read(isLast); bytes.length > 0; bytes = this.#read(isLast)) {
        const batch = this.#decoder.push(bytes);
        if (batch.length > 0) yield batch;
      }
      if (!isLast) {
        if (this.#limit === Infinity) yield [];
        continue;
      }

      const last = this.#decoder.parser.end();
      if (last.length > 0) yield last;
      if (this.#limit < Infinity && !this.#isReplaced()) return;

      const replacement = this.#open();
      this.close();
      this.#descriptor = replacement;
      this.#rewind("replaced");
      if (this.#limit < Infinity) this.finish();
    }
  }

  /**
   * Reads the next whole lines. An incomplete last line is left for a later read, since the logging
   * program may remove it when it restarts.
   */
  #read(isLast: boolean): Buffer {
    const overlapLength = this.#overlap.length;
    const buffer = Buffer.allocUnsafe(
      overlapLength + Math.max(0, Math.min(CHUNK, this.#limit - this.#position)),
    );
    const length = inPath(this.name, () =>
      readSync(this.#descriptor, buffer, { position: this.#position - overlapLength }),
    );
    if (length < overlapLength || !this.#overlap.equals(buffer.subarray(0, overlapLength))) {
      this.#rewind("truncated");
      return this.#read(isLast);
    }

    const fresh = buffer.subarray(overlapLength, length);
    let end = fresh.lastIndexOf(NEWLINE) + 1;
    // In little-endian UTF-16 or UTF-32, zero bytes after the newline byte belong to the line
    // break.
    while (end > 0 && fresh[end] === 0) end++;
    if (end === 0 && (isLast || fresh.length === CHUNK)) end = fresh.length;

    this.#position += end;
    this.#overlap = buffer.subarray(
      Math.max(0, overlapLength + end - OVERLAP),
      overlapLength + end,
    );
    return fresh.subarray(0, end);
  }

  /** Whether the log was rotated: its path leads to another file, which is no longer empty. */
  #isReplaced(): boolean {
    const stats = inPath(this.name, () => statSync(this.name, { throwIfNoEntry: false }));
    return stats !== undefined && stats.size > 0 && inodeOf(stats) !== this.identities.at(-1);
  }

  #open(): number {
    const descriptor = inPath(this.name, () => openSync(this.name, "r"));
    this.identities.push(inodeOf(fstatSync(descriptor)));
    return descriptor;
  }

  #rewind(how: string): void {
    const place = `${this.name}:${this.#decoder.parser.lines}`;
    this.#reading.warn(
      `${place}: the file was ${how} after this line, and is read from its start`,
      logCaveat("cut-off-log", this.name),
    );
    this.#decoder = new LogDecoder(this.name, this.#reading);
    this.#position = 0;
    this.#overlap = Buffer.alloc(0);
  }
}
