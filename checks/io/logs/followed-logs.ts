/** The sources of `validate --follow`: growing files, and those that appear in a folder later. */
import type { LogSource } from "../../results/log.ts";
import { GrowingLog } from "./growing-log.ts";
import type { Reading } from "./log-decoder.ts";
import { identityOf, isArchived, isFolder, logFilesOf, logsIn, statOf } from "./log-files.ts";
import { logSourceOf } from "./log-source.ts";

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
    this.#folders = paths.filter(isFolder);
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
      const identity = isArchived(file) ? null : identityOf(statOf(file));
      if (identity !== null && !this.#growing.some((log) => log.identities.includes(identity)))
        this.#add(file);
      else this.#reading.warn(`${file}: taken for a rotated log, and not read`);
    }
  }
}
