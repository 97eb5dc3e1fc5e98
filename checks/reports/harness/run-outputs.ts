/** Library functions for users' tests: assert that a workload run passed, and save its files. */
import { AssertionError } from "node:assert";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { WorkloadRun } from "../../harness/run/library.ts";
import { historyLines } from "../../harness/run/recorder.ts";
import { conclusionOfReport } from "../../results/conclusion.ts";
import { printSubjectWarning } from "../check/caveats.ts";
import { htmlOf } from "../html.ts";
import { pageOfRun } from "./run-page.ts";
import { runText } from "./run-text.ts";

/**
 * Fails the calling test unless the result of `runWorkload` has the verdict `nothing-found`, and no
 * caveat refuses it.
 *
 * @throws AssertionError whose message is the text of the report.
 * @example
 * ```ts
 * import { assertPassed, type RunOptions, runWorkload } from "strategos/harness";
 *
 * declare const options: RunOptions;
 *
 * assertPassed(await runWorkload(options));
 * ```
 * @category Results
 */
export const assertPassed = (run: WorkloadRun): void => {
  if (conclusionOfReport(run.report) === "passed") {
    // A passing test prints no report, so a node that never answered would go unnoticed.
    for (const warning of run.report.warnings)
      printSubjectWarning(run.report.workload, `warning: ${warning}`);
    return;
  }

  const error = new AssertionError({ message: runText(run), stackStartFn: assertPassed });
  // Without `showDiff: false`, test runners append a diff of two undefined values.
  throw Object.assign(error, { showDiff: false });
};

/**
 * Saves the result of `runWorkload` in a folder, as `history.jsonl`, `test.json` and the page
 * `test.html`.
 *
 * @example
 * ```ts
 * import { saveRun, type WorkloadRun } from "strategos/harness";
 *
 * declare const run: WorkloadRun;
 *
 * saveRun(run, "out/likes");
 * ```
 * @category Results
 */
export const saveRun = (run: WorkloadRun, folder: string): void => {
  const write = (name: string, text: string): void => writeFileSync(join(folder, name), text);
  const command = `runWorkload({ ...options, seed: ${run.report.bounds.seed} })`;

  mkdirSync(folder, { recursive: true });
  write("history.jsonl", [...historyLines(run.calls)].join(""));
  const conclusion = conclusionOfReport(run.report);
  write("test.json", `${JSON.stringify({ ...run.report, conclusion }, null, 2)}\n`);
  write("test.html", htmlOf(pageOfRun(run, command)));
};
