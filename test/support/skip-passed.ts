/** Test setup for `.ci/run`: skips each test that the quick tier has run already. */
import { readFileSync } from "node:fs";
import { beforeEach, expect } from "vitest";
import type { JsonTestResults } from "vitest/reporters";

const file = expect.getState().testPath ?? "";

// The quick tier has none of these files, and its report is large.
if (!file.includes(".full.")) {
  const report: JsonTestResults = JSON.parse(
    readFileSync(process.env["STRATEGOS_QUICK_REPORT"]!, "utf8"),
  );
  const tests = report.testResults.find(({ name }) => name === file)?.assertionResults ?? [];
  const done = new Set(
    tests
      .filter(({ status }) => status === "passed" || status === "failed")
      .map(({ ancestorTitles, title }) => [...ancestorTitles, title].join(" > ")),
  );
  beforeEach(({ task, skip }) => skip(done.has(task.fullTestName)));
}
