/**
 * The test assertions about worlds (ordinary code on simulated hosts). Each runs one search, and
 * builds a failure message with the trace and the call that replays it.
 */
import { match } from "ts-pattern";
import { UsageError } from "../base/errors.ts";
import { counted, grouped, nonEmptyTexts, sanitize } from "../base/text.ts";
import { printSubjectWarning } from "../reports/check/caveats.ts";
import { replayOptions } from "../reports/render/command-lines.ts";
import { secondsText } from "../reports/render/numbers.ts";
import { paragraphs } from "../reports/render/terminal.ts";
import { inline } from "../reports/trace/literal.ts";
import { markCountsText, outageCountsText } from "../reports/world/marks-text.ts";
import { raceSentence } from "../reports/world/race-text.ts";
import { foundViolationText, withSearchProgress } from "../reports/world/search-progress.ts";
import { warnOfWorld } from "../reports/world/world-caveats.ts";
import { worldEnding, worldProblemText, worldStopText } from "../reports/world/world-ending.ts";
import { worldBody } from "../reports/world/world-text.ts";
import { conclusionOfReport } from "../results/conclusion.ts";
import { NO_UNCAUGHT_ERROR } from "../results/constants.ts";
import type { WorldViolation, WorldOptions, WorldReport } from "../results/world-report.ts";
import { searchWorld } from "../sim/library.ts";
import type { World } from "../sim/world/world.ts";
import { failureEndingLines } from "./failure-ending.ts";
import {
  assertSelectsOnly,
  assertThat,
  type MatcherResult,
  matcherResult,
  type AssertionContext,
  propertyAndOptions,
  type PropertyArguments,
} from "./outcome.ts";

/**
 * Simulates a world, and asserts that none of the runs tried violates a property. Rejects with the
 * trace of a violation, and also if the search is inconclusive or vacuous, as when a `sometimes` is
 * never met, or if it leaves a caveat open that the option `accepts` does not list.
 *
 * @example
 * ```ts
 * import { assertHolds, type World } from "strategos/sim";
 * import { test } from "node:test";
 *
 * declare const billing: World;
 *
 * test("billing survives a crash", () => assertHolds(billing, { faults: { crash: 1 } }));
 * ```
 * @category Running a world
 */
export const assertWorldHolds = (world: World, options: WorldOptions = {}): Promise<void> =>
  assertThat("assertHolds", (context) => checkWorldHolds(context, world, options));

/**
 * Simulates a world, and asserts that some run violates the given property (default: any declared
 * property).
 *
 * @example
 * ```ts
 * import { assertViolates, type World } from "strategos/sim";
 * import { test } from "node:test";
 *
 * declare const naiveBilling: World;
 *
 * test("a crash repeats the charge", () =>
 *   assertViolates(naiveBilling, "charged at most once", { faults: { crash: 1 } }));
 * ```
 * @category Running a world
 */
export const assertWorldViolates = (
  world: World,
  ...args: PropertyArguments<WorldOptions>
): Promise<void> =>
  assertThat("assertViolates", (context) =>
    checkWorldViolates(context, world, ...propertyAndOptions(args)),
  );

/** A test's call of an assertion, kept so that a failure can print the call that replays it. */
interface Invocation {
  readonly context: AssertionContext;
  readonly property?: string | undefined;
  /** Whether the test passes if a run violates a property. */
  readonly expectsViolation: boolean;
  readonly options: WorldOptions;
}

export const checkWorldHolds = async (
  context: AssertionContext,
  world: World,
  options: WorldOptions,
): Promise<MatcherResult> => {
  const invocation = { context, options, expectsViolation: context.isNot };
  const report = await searchInTest(invocation, world);
  const isViolated = hasExpectedViolation(report, undefined);
  return resultOf(invocation, report, "hold", isViolated === null ? null : !isViolated);
};

/**
 * Implements `assertViolates` and `toViolate` for a world.
 * @param property the property that must be violated; undefined accepts any declared property.
 */
export const checkWorldViolates = async (
  context: AssertionContext,
  world: World,
  property: string | undefined,
  { within, ...options }: WorldOptions & { readonly within?: number } = {},
): Promise<MatcherResult> => {
  if (within !== undefined) throw new UsageError(NO_WITHIN);
  assertSelectsOnly(context, property, options);

  const invocation = { context, property, options, expectsViolation: !context.isNot };
  const report = await searchInTest(invocation, world);
  if (report.properties.some(({ name, kind }) => name === property && kind === "sometimes")) {
    const alternative = context.isMatcher ? "toHold" : "assertHolds";
    throw new UsageError(
      `"${property}" is a witness, which no run can violate: use ${alternative}`,
    );
  }

  const expectation = `violate ${property === undefined ? "a property" : `"${property}"`}`;
  return resultOf(invocation, report, expectation, hasExpectedViolation(report, property));
};

const NO_WITHIN =
  "within: a world's trace is not a shortest one; bound its search with `deviations` or `duration`";

/**
 * Whether the search found a violation; null if it is inconclusive. An uncaught error counts as a
 * violation only if `expected` names the built-in property for such errors. Otherwise it gives
 * null, since any mistake in the test's own code can throw.
 */
const hasExpectedViolation = (
  report: WorldReport,
  expected: string | undefined,
): boolean | null => {
  const { verdict, property, failures = [] } = report;
  if (verdict !== "violated") return conclusionOfReport(report) === "passed" ? false : null;

  const violated = [{ property }, ...failures.filter(({ after }) => after === undefined)];
  // Selecting a property of a consensus test may also select `agreement`, so compare the names.
  const isExpected = (name: string | null): boolean =>
    expected === undefined ? name !== NO_UNCAUGHT_ERROR : name === expected;
  return violated.some((failure) => isExpected(failure.property)) || null;
};

const resultOf = (
  invocation: Invocation,
  report: WorldReport,
  expectation: string,
  isSatisfied: boolean | null,
): MatcherResult => {
  const assertion = { subject: report.world, expectation, isSatisfied, found: foundText(report) };
  const { context } = invocation;
  const result = matcherResult(context, assertion, () => detailsOf(invocation, report));

  // A passing test shows no failure message, so the report's caveats are printed as warnings.
  const testPasses = result.pass !== context.isNot;
  if (testPasses && invocation.options.timeBudget !== undefined)
    printSubjectWarning(
      report.world,
      `${counted(report.search.runs, "run")} in ${secondsText(report.seconds)}`,
    );
  if (testPasses && report.coverage.consensus && report.verdict !== "violated")
    printSubjectWarning(
      report.world,
      nonEmptyTexts([
        `${counted(report.search.runs, "run")} saw ${markCountsText(report)}`,
        outageCountsText(report),
      ]).join("; it survived "),
    );
  if (testPasses) warnOfWorld(report);
  return result;
};

const detailsOf = (invocation: Invocation, report: WorldReport): readonly (readonly string[])[] => {
  const caller = { isCommand: false, replayOf: (token: string) => replayCall(invocation, token) };
  return [
    [worldBody(report, caller).trimEnd()],
    failureEndingLines(conclusionOfReport(report), worldEnding(report, caller)),
  ];
};

const replayCall = ({ context, property, options }: Invocation, token: string): string => {
  const args = [
    ...(context.isMatcher ? [] : ["world"]),
    ...(property === undefined ? [] : [inline(property)]),
    inline(replayOptions(options, token)),
  ];
  return `${context.isNot ? "not." : ""}${context.name}(${args.join(", ")})`;
};

const foundText = (report: WorldReport): string => {
  const { verdict, property, search, vacuity, failures } = report;
  const run = failures?.[0]?.firstRun ?? search.runs;
  const where = search.replayed === null ? ` in run ${grouped(run)}` : "";
  const why = report.coverage.consensus && report.reason ? `: ${report.reason}` : "";
  const but = report.refused ? `, but ${report.refused[0]!.text}` : "";
  return match(verdict)
    .with("violated", () =>
      property === NO_UNCAUGHT_ERROR
        ? `it has an uncaught error${where}: ${report.reason}`
        : (raceSentence(report) ?? `it violates "${property}"${where}${why}`),
    )
    .with("holds-within-bounds", () => `it holds within these bounds${but}`)
    .with("nothing-found", () => `nothing was found in ${counted(search.runs, "run")}${but}`)
    .with("vacuous", () => `the search is vacuous: ${vacuity.join("; ")}`)
    .with("budget-exceeded", () => `unknown, since ${worldStopText(report)}`)
    .with("invalid-model", () => `it cannot be simulated: ${worldProblemText(report)}`)
    .exhaustive();
};

/** The ms between two lines of progress. Most tests end before the first. */
const PROGRESS_INTERVAL = 15_000;

/**
 * Searches a world, and aborts the search if the test fails first, as on a timeout. A test runner
 * would leave the search running. The failure hook also waits for the search to end, so that the
 * simulator has restored the globals before the next test starts.
 */
const searchInTest = async (invocation: Invocation, world: World): Promise<WorldReport> => {
  const { context, property, options } = invocation;
  const stop = new AbortController();
  const { signal = stop.signal } = options;
  const show = (text: string): void => {
    if (options.onRuns === undefined) printSubjectWarning(world.name, text);
  };
  const announce = (violation: WorldViolation): void => {
    const replay = replayCall(invocation, violation.token);
    if (!invocation.expectsViolation)
      printSubjectWarning(world.name, foundViolationText(violation, replay));
  };
  const search = withSearchProgress({ interval: PROGRESS_INTERVAL, show, announce }, (listeners) =>
    searchWorld(world, {
      ...options,
      onRuns: options.onRuns ?? listeners.onRuns,
      onViolation: options.onViolation ?? listeners.onViolation,
      ...(property !== undefined && { properties: [property] }),
      signal: signal instanceof AbortSignal ? AbortSignal.any([signal, stop.signal]) : signal,
    }),
  );

  let isRunning = true;
  context.onTestFailed?.(async () => {
    if (!isRunning) return;
    stop.abort();
    const report = await search;
    throw new Error(
      paragraphs([[sanitize(testTimeoutText(report))], ...detailsOf(invocation, report)]),
    );
  });
  return search.finally(() => (isRunning = false));
};

const testTimeoutText = ({ world, search, seconds }: WorldReport): string =>
  `the search of ${world} was stopped with its test, after ${counted(search.runs, "run")} in ` +
  `${secondsText(seconds)}: give the test more time, as in test("...", { timeout: 60_000 }, ...), ` +
  "or lower the option `runs`";
