/** Reads a file while it grows, and through truncation and rotation, as `tail -F` does. */
import { closeSync, fstatSync, openSync, readSync, statSync } from "node:fs";
import type { LogSource, ParsedLine } from "../../results/log.ts";
import { CHUNK } from "../histories/history-bytes.ts";
import { LogDecoder, type Reading } from "./log-decoder.ts";
import { identityOf, inPath } from "./log-files.ts";

/** The bytes that are read again, to notice a file that was truncated and has grown back. */
const OVERLAP = 1024;
const NEWLINE = 10;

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
    return stats !== undefined && stats.size > 0 && identityOf(stats) !== this.identities.at(-1);
  }

  #open(): number {
    const descriptor = inPath(this.name, () => openSync(this.name, "r"));
    this.identities.push(identityOf(fstatSync(descriptor)));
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
