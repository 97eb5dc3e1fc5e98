/**
 * The journal of a run: one line of JSON for each result, appended as soon as it is known. The
 * summary is computed from it, and an interrupted run resumes from it.
 */
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type { Measurement } from "./vitest/measure.ts";

export interface Result {
  /** A test file's path, or the name of a job. */
  readonly name: string;
  readonly outcome: "passed" | "failed" | "deferred";
  /** The numbers of tests. A job counts as one test. */
  readonly passed: number;
  readonly skipped: number;
  /** One message for each failure. */
  readonly failures: readonly string[];
  readonly measurement?: Measurement;
}

/** The name under which a journal has a failure of Vitest that belongs to no file. */
export const VITEST_FAILURE = "Vitest";

/** The result of a job that has passed, or else has failed for the given reason. */
export const finished = (name: string, failure: string | null): Result =>
  failure === null
    ? { name, outcome: "passed", passed: 1, skipped: 0, failures: [] }
    : { name, outcome: "failed", passed: 0, skipped: 0, failures: [failure] };

export const deferred = (name: string): Result => ({
  name,
  outcome: "deferred",
  passed: 0,
  skipped: 0,
  failures: [],
});

/** Replaces a journal by one that holds only the given results. */
export const startJournal = (journal: string, results: readonly Result[] = []): void => {
  mkdirSync(dirname(journal), { recursive: true });
  writeFileSync(journal, "");
  for (const result of results) appendResult(journal, result);
};

export const appendResult = (journal: string, result: Result): void =>
  appendFileSync(journal, `${JSON.stringify(result)}\n`);

/** The last result for each name. A line that an interruption has cut short is ignored. */
export const readResults = (journal: string): ReadonlyMap<string, Result> => {
  const lines = existsSync(journal) ? readFileSync(journal, "utf8").split("\n") : [];
  const results = lines.flatMap((line) => {
    try {
      return [JSON.parse(line) as Result];
    } catch {
      return [];
    }
  });
  return new Map(results.map((result) => [result.name, result]));
};

/** Keeps only the passed results of a journal, so that the rest runs again. */
export const resumeJournal = (journal: string): void => {
  const results = readResults(journal);
  const passed = [...results.values()].filter(({ outcome }) => outcome === "passed");
  // Any file may have caused a failure that belongs to none.
  startJournal(journal, results.has(VITEST_FAILURE) ? [] : passed);
};
