/** Reporter that prints JUnit's XML, for build servers. */
import { labelOf } from "../../analyses/suite/names.ts";
import { groupedBy } from "../../base/values.ts";
import type { CheckAllReport, CheckResult, NightlyCheck } from "../../results/check-all-report.ts";
import { qualifiersOf } from "../check/caveats.ts";
import { sanitize, sanitizeReport } from "../render/terminal.ts";
import { documentReporter, type RerunCommand, type Reporter } from "./reporter.ts";
import {
  CACHED,
  verdictTextOf,
  failureReasonsOf,
  RUN_INTERRUPTED,
  isInterrupted,
  hasNoVerdict,
  counterexampleLines,
  placeFrom,
  failureSource,
  RUN_NAME,
} from "./wording.ts";

export const XML_DECLARATION = '<?xml version="1.0" encoding="UTF-8"?>';

/**
 * Returns a JUnit XML reporter.
 * @param folder the working directory relative to the repository root. Null omits source locations,
 * because the schema of Jenkins' xUnit plugin has no `file` attribute on test cases.
 */
export const junitReporter = (again: RerunCommand, folder: string | null): Reporter =>
  documentReporter(({ results, nightly = [], interrupted }) => {
    const suites = groupedBy([...results, ...nightly], ({ model }) => model);
    const counts = countsOf(results, { errors: interrupted ? 1 : 0, skipped: nightly.length });
    const lines = [
      XML_DECLARATION,
      `<testsuites${attributes({ name: RUN_NAME, ...counts })}>`,
      ...[...suites.keys()].flatMap((model) => {
        const isOwn = (check: NightlyCheck): boolean => check.model === model;
        const own = { results: results.filter(isOwn), nightly: nightly.filter(isOwn) };
        return suiteOf(sanitize(model), own, again, folder);
      }),
      ...(interrupted ? interruptedSuite() : []),
      "</testsuites>",
    ];
    return `${lines.join("\n")}\n`;
  });

const suiteOf = (
  name: string,
  { results, nightly = [] }: Pick<CheckAllReport, "results" | "nightly">,
  again: RerunCommand,
  folder: string | null,
): readonly string[] => [
  `  <testsuite${attributes({
    name,
    ...countsOf(results, { skipped: nightly.length }),
    skipped: nightly.length,
  })}>`,
  ...results.flatMap((result) => caseOf(sanitizeReport(result), sanitize(again(result)), folder)),
  ...nightly.flatMap((check) => skippedCase(sanitizeReport(check), sanitize(again(check)))),
  "  </testsuite>",
];

const skippedCase = (check: NightlyCheck, again: string): readonly string[] => [
  `    <testcase${attributes({ classname: check.model, name: labelOf(check), time: "0.000" })}>`,
  `      <skipped${attributes({ message: `nightly: ${again}` })}/>`,
  "    </testcase>",
];

/**
 * A test suite with one error, for an interrupted run. Checks that never started have no test case,
 * so without it the document could be all green.
 */
const interruptedSuite = (): readonly string[] => [
  `  <testsuite${attributes({ name: RUN_NAME, ...countsOf([], { errors: 1 }), skipped: 0 })}>`,
  `    <testcase${attributes({ classname: RUN_NAME, name: "all checks", time: "0.000" })}>`,
  `      <error${attributes({ message: RUN_INTERRUPTED, type: "interrupted" })}>` +
    "checks may be missing</error>",
  "    </testcase>",
  "  </testsuite>",
];

/** @param more extra counts for the totals: errors outside any check, and skipped checks. */
const countsOf = (
  results: readonly CheckResult[],
  more: { readonly errors?: number; readonly skipped?: number } = {},
): Readonly<Record<string, string | number>> => {
  const { errors: others = 0, skipped = 0 } = more;
  const failed = results.filter(({ ok }) => !ok);
  const errors = failed.filter(hasNoVerdict).length;
  const seconds = results.reduce((sum, result) => sum + result.seconds, 0);
  const time = seconds.toFixed(3);
  const tests = results.length + others + skipped;
  return { tests, failures: failed.length - errors, errors: errors + others, time };
};

const caseOf = (result: CheckResult, again: string, folder: string | null): readonly string[] => {
  const { model, ok, seconds, verdict } = result;
  const place = ok || folder === null ? null : placeFrom(failureSource(result), folder);
  const time = seconds.toFixed(3);
  const names = attributes({ classname: model, name: labelOf(result), time, ...place });
  const notes = [
    ...(ok && qualifiersOf(result) !== "" ? [verdictTextOf(result)] : []),
    ...(result.cached ? [CACHED] : []),
    ...(result.notCached === undefined ? [] : [`not cached: ${result.notCached}`]),
  ].join("; ");
  const output = notes === "" ? [] : [`      <system-out>${escaped(notes)}</system-out>`];
  if (ok && notes === "") return [`    <testcase${names}/>`];
  if (ok) return [`    <testcase${names}>`, ...output, "    </testcase>"];
  const faults = failureReasonsOf(result);
  const picture = counterexampleLines(result);
  const body = [
    ...faults,
    ...(picture.length === 0 ? [] : ["", ...picture, ""]),
    `try ${again}`,
  ].join("\n");
  const kind = hasNoVerdict(result) ? "error" : "failure";
  const about = attributes({
    message: faults.join("; "),
    type: isInterrupted(result) ? "interrupted" : verdict,
  });
  return [
    `    <testcase${names}>`,
    `      <${kind}${about}>${escaped(body)}</${kind}>`,
    ...output,
    "    </testcase>",
  ];
};

export const attributes = (values: Readonly<Record<string, string | number>>): string =>
  Object.entries(values)
    .map(([name, value]) => ` ${name}="${escaped(String(value))}"`)
    .join("");

const ENTITIES: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "'": "&apos;",
};

/** Escapes text. Characters that XML 1.0 cannot represent are shown by their code points. */
export const escaped = (text: string): string =>
  text
    .replaceAll(
      /[^\t\n\r\u{20}-\u{d7ff}\u{e000}-\u{fffd}\u{10000}-\u{10ffff}]/gu,
      (character) => `\\u{${character.codePointAt(0)!.toString(16)}}`,
    )
    .replaceAll(/[&<>"']/g, (mark) => ENTITIES[mark] ?? "");
