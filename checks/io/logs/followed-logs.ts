/** The sources of `validate --follow`: growing files, and those that appear in a folder later. */
import { closeSync, fstatSync, openSync, readSync, statSync } from "node:fs";
import type { LogSource, ParsedLine } from "../../results/log.ts";
import { CHUNK } from "../files/bytes.ts";
import { inPath } from "../files/errors.ts";
import { inodeOf, isArchived, isLogFolder, logFilesOf, logsIn, statOf } from "./log-files.ts";
import { LogDecoder, logSourceOf, type Reading } from "./log-source.ts";

/** The bytes that are still read after the user has asked for the verdict. */
const BACKLOG = 2 ** 22;
const SCAN_INTERVAL_MS = 100;

export class FollowedLogs {
  /** Grows as files appear. */
  readonly sources: LogSource[] = [];
  readonly #ending = new AbortController();
  /** Aborted by `finish`. */
  readonly ending: AbortSignal = this.#ending.signal;
  readonly #reading: Reading;
  readonly #folders: readonly string[];
  readonly #growing: GrowingLog[] = [];
  readonly #names = new Set<string>();

  /** @throws UsageError */
  constructor(paths: readonly string[], reading: Reading) {
    this.#reading = reading;
    this.#folders = paths.filter(isLogFolder);
    for (const file of logFilesOf(paths, true, reading.warn)) this.#add(file);
    if (this.#folders.length > 0) this.sources.push({ name: "folders", batches: this.#watch() });
  }

  /** Lets all logs end where they are now. Returns whether the rest can be checked in a moment. */
  finish(): boolean {
    this.#ending.abort();
    return this.#growing.reduce((sum, log) => sum + log.finish(), 0) <= BACKLOG;
  }

  close(): void {
    for (const log of this.#growing) log.close();
  }

  #add(file: string): void {
    this.#names.add(file);
    if (file === "-" || isArchived(file) || !statOf(file).isFile()) {
      this.sources.push(logSourceOf(file, this.#reading, this.ending));
      return;
    }
    const log = new GrowingLog(file, this.#reading);
    if (this.ending.aborted) log.finish();
    this.#growing.push(log);
    this.sources.push(log);
  }

  /** A source without lines, which looks for new files whenever it is asked for some. */
  *#watch(): Generator<readonly never[]> {
    for (let due = 0; !this.ending.aborted; yield []) {
      if (performance.now() < due) continue;
      this.#scan();
      due = performance.now() + SCAN_INTERVAL_MS;
    }
    this.#scan();
  }

  /** Rotation gives a new name, or a copy, to lines that have been read already. */
  #scan(): void {
    for (const file of this.#folders.flatMap((folder) => logsIn(folder))) {
      if (this.#names.has(file)) continue;
      this.#names.add(file);
      const identity = isArchived(file) ? null : inodeOf(statOf(file));
      if (identity !== null && !this.#growing.some((log) => log.identities.includes(identity)))
        this.#add(file);
      else this.#reading.warn(`${file}: taken for a rotated log, and not read`);
    }
  }
}

/** The bytes that are read again, to notice a file that was truncated and has grown back. */
const OVERLAP = 1024;
const NEWLINE = 10;

/** Reads a file while it grows, and through truncation and rotation, as `tail -F` does. */
export class GrowingLog implements LogSource {
  readonly name: string;
  readonly batches: Iterable<readonly ParsedLine[]> = this.#batches();
  /** The files that it has read under its name. */
  readonly identities: string[] = [];
  readonly #reading: Reading;
  #descriptor: number;
  #decoder: LogDecoder;
  #position = 0;
  #overlap: Buffer = Buffer.alloc(0);
  #limit = Infinity;

  /** @throws UsageError */
  constructor(name: string, reading: Reading) {
    this.name = name;
    this.#reading = reading;
    this.#descriptor = this.#open();
    this.#decoder = new LogDecoder(name, reading);
  }

  /** Lets the log end at the file's present size. Returns the number of bytes left to read. */
  finish(): number {
    this.#limit = fstatSync(this.#descriptor).size;
    return this.#limit - this.#position;
  }

  close(): void {
    closeSync(this.#descriptor);
  }

  *#batches(): Generator<readonly ParsedLine[]> {
    for (;;) {
      // Asked before the file is read to its end, so that its writer has moved on by then.
      const isLast = this.#limit < Infinity || this.#isReplaced();
      for (let bytes; (bytes = this.#read(isLast)).length > 0;) {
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

  /** The next bytes. A partial last line is left for later, since a restart may remove it. */
  #read(isLast: boolean): Buffer {
    const known = this.#overlap.length;
    const buffer = Buffer.allocUnsafe(
      known + Math.max(0, Math.min(CHUNK, this.#limit - this.#position)),
    );
    const length = inPath(this.name, () =>
      readSync(this.#descriptor, buffer, { position: this.#position - known }),
    );
    if (length < known || !this.#overlap.equals(buffer.subarray(0, known))) {
      this.#rewind("truncated");
      return this.#read(isLast);
    }
    const fresh = buffer.subarray(known, length);
    let end = fresh.lastIndexOf(NEWLINE) + 1;
    // A line break of UTF-16 or UTF-32 may end in zeros.
    while (end > 0 && fresh[end] === 0) end++;
    if (end === 0 && (isLast || fresh.length === CHUNK)) end = fresh.length;
    this.#position += end;
    this.#overlap = buffer.subarray(Math.max(0, known + end - OVERLAP), known + end);
    return fresh.subarray(0, end);
  }

  /** Whether the name is now that of another file, which has been written to. */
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
    this.#reading.warn(`${place}: the file was ${how} after this line, and is read from its start`);
    this.#decoder = new LogDecoder(this.name, this.#reading);
    this.#position = 0;
    this.#overlap = Buffer.alloc(0);
  }
}
