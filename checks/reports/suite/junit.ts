/** The reporter of `check --all` that prints JUnit's XML: a suite per model, a case per check. */
import { labelOf } from "../../analyses/suite/model-checks.ts";
import { nonEmptyTexts, sanitize } from "../../base/text.ts";
import type { CheckResult, NightlyCheck, NotRun } from "../../results/check-all-report.ts";
import { qualifiersOf } from "../check/caveats.ts";
import { unexercisedNotes } from "../check/unexercised-text.ts";
import { type JunitCase, type JunitSuite, junitText } from "../render/junit.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { documentReporter, type Reporter, type RerunCommand } from "./reporter.ts";
import {
  CACHED,
  conclusionOfResult,
  counterexampleLines,
  failureReasonsOf,
  failureSource,
  isInterrupted,
  isRefused,
  notRunText,
  parseRepositoryLocation,
  placeOfNotRun,
  RUN_INTERRUPTED,
  RUN_NAME,
  verdictTextOf,
} from "./wording.ts";

/**
 * Returns a JUnit XML reporter.
 * @param folder the working directory relative to the repository root. Null omits source locations,
 * because the schema of Jenkins' xUnit plugin has no `file` attribute on test cases.
 */
export const junitReporter = (
  again: RerunCommand,
  folder: string | null,
  verbose = false,
): Reporter =>
  documentReporter(({ results, nightly = [], notRun = [], interrupted }) => {
    const cases = [
      ...results.map((result) =>
        caseOf(sanitizeReport(result), sanitize(again(result)), folder, verbose),
      ),
      ...notRun.map((entry) => notRunCase(sanitizeReport(entry), folder)),
      ...nightly.map((check) => skippedCase(sanitizeReport(check), sanitize(again(check)))),
    ];
    const models = Map.groupBy(cases, ({ model }) => model);
    const suites = [...models].map(([name, cases]) => ({ name, cases }));
    return junitText(RUN_NAME, interrupted ? [...suites, INTERRUPTION] : suites);
  });

/**
 * An extra test suite that reports an interrupted run as an error. Checks that never started have
 * no test case, so the run could otherwise look like a complete pass.
 */
const INTERRUPTION: JunitSuite = {
  name: RUN_NAME,
  cases: [
    {
      name: "all checks",
      seconds: 0,
      conclusion: "incomplete",
      reason: { message: RUN_INTERRUPTED, type: "interrupted", text: "checks may be missing" },
    },
  ],
};

type ModelCase = JunitCase & { readonly model: string };

const skippedCase = (check: NightlyCheck, again: string): ModelCase => ({
  model: check.model,
  name: labelOf(check),
  seconds: 0,
  conclusion: "skipped",
  reason: { message: `nightly: ${again}` },
});

const notRunCase = (entry: NotRun, folder: string | null): ModelCase => ({
  model: entry.module,
  name: "not run",
  seconds: 0,
  conclusion: "incomplete",
  place: folder === null ? null : placeOfNotRun(entry, folder),
  reason: { message: notRunText(entry), type: "not-run" },
});

const caseOf = (
  result: CheckResult,
  again: string,
  folder: string | null,
  verbose: boolean,
): ModelCase => {
  const { model, ok, seconds, verdict } = result;
  const output = nonEmptyTexts([
    ok && qualifiersOf(result) !== "" && verdictTextOf(result),
    ...unexercisedNotes(result),
    ...result.warnings,
    result.cached && CACHED,
    result.notCached !== undefined && `not cached: ${result.notCached}`,
  ]).join("; ");
  const conclusion = conclusionOfResult(result);
  const common = { model, name: labelOf(result), seconds, conclusion, output };
  if (ok) return common;

  const reasons = failureReasonsOf(result);
  const traceLines = counterexampleLines(result, verbose);
  const text = [
    ...reasons,
    ...(traceLines.length === 0 ? [] : ["", ...traceLines, ""]),
    `try ${again}`,
  ];
  return {
    ...common,
    place: folder === null ? null : parseRepositoryLocation(failureSource(result), folder),
    reason: {
      message: reasons.join("; "),
      type: isInterrupted(result) ? "interrupted" : isRefused(result) ? "refused" : verdict,
      text: text.join("\n"),
    },
  };
};
