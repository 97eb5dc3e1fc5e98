/** The matchers for worlds. Each runs one search. */
import { match } from "ts-pattern";
import { onTestFailed } from "vitest";
import { UsageError } from "../base/errors.ts";
import { counted, grouped } from "../base/text.ts";
import { assumingText, warnOfWorld } from "../reports/check/caveats.ts";
import { replayOptions } from "../reports/render/command-lines.ts";
import { secondsText } from "../reports/render/numbers.ts";
import { rowLines } from "../reports/render/summary-text.ts";
import { paragraphs, sanitize } from "../reports/render/terminal.ts";
import { inline } from "../reports/trace/literal.ts";
import { worldProblemText, worldStopText, worldSummary } from "../reports/world/world-text.ts";
import { worldTraceText } from "../reports/world/world-trace-text.ts";
import { NO_UNCAUGHT_ERROR } from "../results/constants.ts";
import type { WorldOptions, WorldReport } from "../results/world-report.ts";
import { simulate } from "../sim/search/simulate.ts";
import type { World } from "../sim/world/world.ts";
import { isPass, type MatcherResult, matcherResult, type Matching } from "./outcome.ts";

export const worldHolds = async (
  matching: Matching,
  world: World,
  options: WorldOptions,
): Promise<MatcherResult> => {
  const report = await searchWorld(matching, world, options);
  const isViolated = violationIn(report, undefined);
  return resultOf(matching, report, options, "hold", isViolated === null ? null : !isViolated);
};

/** @param property the property that must be violated; undefined accepts any declared one. */
export const worldViolates = async (
  matching: Matching,
  world: World,
  property: string | undefined,
  more: WorldOptions,
): Promise<MatcherResult> => {
  const options = property === undefined ? more : { ...more, properties: [property] };
  const report = await searchWorld(matching, world, options);
  if (report.properties.some(({ name, kind }) => name === property && kind === "sometimes"))
    throw new UsageError(`"${property}" is a witness, which no run can violate: use toHold`);
  const expectation = `violate ${property === undefined ? "a property" : `"${property}"`}`;
  return resultOf(matching, report, options, expectation, violationIn(report, property));
};

/**
 * Whether the search found a bug that a test may expect; null if it is inconclusive. An uncaught
 * error counts only if it is asked for by name, since any mistake in a test can cause one.
 */
const violationIn = (
  { verdict, property }: WorldReport,
  expected: string | undefined,
): boolean | null => {
  const passed = isPass(verdict);
  if (passed !== false) return passed ? false : null;
  return property !== NO_UNCAUGHT_ERROR || expected === property ? true : null;
};

const resultOf = (
  matching: Matching,
  report: WorldReport,
  options: WorldOptions,
  expectation: string,
  isSatisfied: boolean | null,
): MatcherResult => {
  const assertion = { subject: report.world, expectation, isSatisfied, found: foundText(report) };
  const result = matcherResult(matching, assertion, () => detailsOf(report, options));
  if (result.pass !== matching.isNot) warnOfWorld(report);
  return result;
};

const detailsOf = (report: WorldReport, options: WorldOptions): readonly (readonly string[])[] => {
  const { bounds, setting = [], rows = [] } = worldSummary(report);
  const token = report.schedule?.token ?? report.problem?.token ?? null;
  return [
    rowLines([["verdict", report.verdict], ["bounds", bounds.join("; ")], ...setting, ...rows], {
      labelWidth: 10,
    }),
    worldTraceText(report),
    token === null ? [] : [`to see it again: toHold(${inline(replayOptions(options, token))})`],
  ];
};

const foundText = (report: WorldReport): string => {
  const { verdict, property, search, vacuity } = report;
  const where = search.replayed === null ? ` in run ${grouped(search.runs)}` : "";
  const assuming = assumingText(report);
  return match(verdict)
    .with("violated", () =>
      property === NO_UNCAUGHT_ERROR
        ? `it has an uncaught error${where}: ${report.reason}`
        : `it violates "${property}"${where}${assuming}`,
    )
    .with("holds-within-bounds", () => `it holds within these bounds${assuming}`)
    .with("nothing-found", () => `nothing was found in ${counted(search.runs, "run")}${assuming}`)
    .with("vacuous", () => `the search is vacuous: ${vacuity.join("; ")}`)
    .with("budget-exceeded", () => `unknown, since ${worldStopText(report)}`)
    .with("invalid-model", () => `it cannot be simulated: ${worldProblemText(report)}`)
    .exhaustive();
};

/**
 * Searches a world. Vitest does not stop a test that has timed out, so this ends the search then,
 * and makes the next test wait until the simulator has restored the globals.
 */
const searchWorld = async (
  { task }: Matching,
  world: World,
  options: WorldOptions,
): Promise<WorldReport> => {
  const stop = new AbortController();
  const { signal = stop.signal } = options;
  const search = simulate(world, {
    ...options,
    signal: signal instanceof AbortSignal ? AbortSignal.any([signal, stop.signal]) : signal,
  });
  let isRunning = true;
  const onFailed = async (): Promise<void> => {
    if (!isRunning) return;
    stop.abort();
    const report = await search;
    throw new Error(paragraphs([[sanitize(outlivedText(report))], ...detailsOf(report, options)]));
  };
  try {
    (task?.context.onTestFailed ?? onTestFailed)(onFailed);
  } catch {
    // Outside of a test, as in `beforeAll`, Vitest has no such hook.
  }
  return search.finally(() => (isRunning = false));
};

const outlivedText = ({ world, search, seconds }: WorldReport): string =>
  `the search of ${world} was stopped with its test, after ${counted(search.runs, "run")} in ` +
  `${secondsText(seconds)}: give the test more time, as in test("...", { timeout: 60_000 }, ...), ` +
  "or lower the option `runs`";
