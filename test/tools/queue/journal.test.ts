import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  deferred,
  finished,
  readResults,
  type Result,
  resumeJournal,
  startJournal,
  VITEST_FAILURE,
} from "../../../tools/queue/journal.ts";
import { summaryOf } from "../../../tools/queue/summary.ts";
import { temporaryFolder } from "../../cli/strategos.ts";

const [good, bad, late] = [finished("a", null), finished("b", "it threw"), deferred("c")];

describe("a resumed run", () => {
  const keptOf = (...results: readonly Result[]) => {
    const journal = join(temporaryFolder(), "journal");
    startJournal(journal, results);
    appendFileSync(journal, '{"name":"cut short","outcome":"pas');
    resumeJournal(journal);
    return [...readResults(journal).keys()];
  };

  it("skips only what has passed", () => {
    expect(keptOf(good, bad, late)).toEqual(["a"]);
  });

  it("repeats a file that failed after its tests had passed", () => {
    expect(keptOf(good, finished("a", "uncaught"))).toEqual([]);
  });

  it("repeats everything after a failure that belongs to no file", () => {
    expect(keptOf(good, finished(VITEST_FAILURE, "it failed"))).toEqual([]);
  });
});

describe("the summary", () => {
  const costs = new Map([["c", { seconds: 1, tests: 40 }]]);

  it("names deferred files and jobs, and counts their tests as skipped", () => {
    expect(summaryOf([good, late, deferred("a job")], costs)).toEqual({
      text: "=== deferred by the deadline, and counted as skipped\nc\na job\n1 passed, 0 failed, 41 skipped",
      status: 0,
    });
  });

  it("names each failure", () => {
    expect(summaryOf([good, bad], costs)).toEqual({
      text: "=== FAILED\nb: it threw\n1 passed, 1 failed, 0 skipped",
      status: 1,
    });
  });

  it("is no pass if everything was deferred", () => {
    expect(summaryOf([late], costs).status).toBe(1);
  });
});
