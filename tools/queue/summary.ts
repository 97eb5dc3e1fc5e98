/** The end of a run's output: what was deferred, what failed, and the counts. */
import type { Costs } from "./costs.ts";
import type { Result } from "./journal.ts";

export interface Summary {
  /** The last line is `N passed, N failed, N skipped`. */
  readonly text: string;
  /** The exit status: 0 if something has passed and nothing has failed, else 1. */
  readonly status: number;
}

/** The tests of a deferred file count as skipped, by their recorded number. */
export const summaryOf = (results: readonly Result[], costs: Costs): Summary => {
  const deferred = results.filter(({ outcome }) => outcome === "deferred").map(({ name }) => name);
  const failures = results.flatMap(({ name, failures }) =>
    failures.map((failure) => `${name}: ${failure}`),
  );
  const passed = sum(results.map((result) => result.passed));
  const skipped =
    sum(results.map((result) => result.skipped)) +
    sum(deferred.map((name) => costs.get(name)?.tests ?? 1));

  const lines = [
    ...section("deferred by the deadline, and counted as skipped", deferred),
    ...section("FAILED", failures),
    `${passed} passed, ${failures.length} failed, ${skipped} skipped`,
  ];
  return { text: lines.join("\n"), status: passed > 0 && failures.length === 0 ? 0 : 1 };
};

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);

const section = (title: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : [`=== ${title}`, ...lines];
