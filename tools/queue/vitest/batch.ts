/** A batch: the test files of one run of Vitest, in the order in which they start. */
import { readFileSync } from "node:fs";

export interface Batch {
  /** Paths from the repository's root. */
  readonly files: readonly string[];
  /** The time, as by `Date.now()`, after which a file is deferred. A file without one always runs. */
  readonly latestStarts: Readonly<Record<string, number>>;
  /** The file to which each result is appended. */
  readonly journal: string;
  /** Whether to measure what each file costs and executes. */
  readonly isRecorded: boolean;
}

/** The environment variable that names the JSON file of a batch. */
export const BATCH_VARIABLE = "STRATEGOS_BATCH";

/** The batch of this run of Vitest; null if Vitest was started directly. */
export const readBatch = (): Batch | null => {
  const file = process.env[BATCH_VARIABLE];
  return file === undefined ? null : (JSON.parse(readFileSync(file, "utf8")) as Batch);
};

/** The title of the test that stands in for all those of a deferred file, which is not loaded. */
export const DEFERRED = "is deferred, since it would not end before the deadline";
