/** The logs of `validate --follow`: growing files, and files that appear in a folder later. */
import type { LogSource } from "../../results/log.ts";
import { GrowingLog } from "./growing-log.ts";
import { inodeOf, isArchived, isLogFolder, logFilesOf, logsIn, statOf } from "./log-files.ts";
import { logSourceOf, type LogReadOptions } from "./log-source.ts";

/** The most unread bytes that are still checked after the user has stopped following the logs. */
const BACKLOG = 2 ** 22;
const SCAN_INTERVAL_MS = 100;

export class FollowedLogs {
  /** The logs to read. The list grows when new files appear in a followed folder. */
  readonly sources: LogSource[] = [];
  readonly #ending = new AbortController();
  /** A signal that is aborted when `finish` stops the following of the logs. */
  readonly ending: AbortSignal = this.#ending.signal;
  readonly #reading: LogReadOptions;
  readonly #folders: readonly string[];
  readonly #growing: GrowingLog[] = [];
  readonly #names = new Set<string>();

  /** Opens the logs at the given files and folders. @throws UsageError if a path is unreadable */
  constructor(paths: readonly string[], reading: LogReadOptions) {
    this.#reading = reading;
    this.#folders = paths.filter(isLogFolder);
    for (const file of logFilesOf(paths, true, reading.warn)) this.#add(file);
    if (this.#folders.length > 0) this.sources.push({ name: "folders", batches: this.#watch() });
  }

  /**
   * Ends each log at its current size. Returns whether the unread rest is small enough to check.
   */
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

  /**
   * A dummy log that yields no lines. The validator polls it like the real logs, and each poll lets
   * this generator scan the followed folders for new files, at most once in `SCAN_INTERVAL_MS`.
   */
  *#watch(): Generator<readonly never[]> {
    for (let nextScan = 0; !this.ending.aborted; yield []) {
      if (performance.now() < nextScan) continue;
      this.#scan();
      nextScan = performance.now() + SCAN_INTERVAL_MS;
    }
    this.#scan();
  }

  /** Adds the folders' new files, except rotated logs, whose lines have been read already. */
  #scan(): void {
    for (const file of this.#folders.flatMap((folder) => logsIn(folder))) {
      if (this.#names.has(file)) continue;
      this.#names.add(file);
      const identity = isArchived(file) ? null : inodeOf(statOf(file));
      if (identity !== null && !this.#growing.some((log) => log.identities.includes(identity)))
        this.#add(file);
      else this.#reading.warn(`${file}: taken for a rotated log, and not read`, null);
    }
  }
}
