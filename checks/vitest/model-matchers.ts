/** The matchers for models. Each runs one check, and words its failure. */
import { match } from "ts-pattern";
import type { Model } from "../../models/language/protocol.ts";
import { check } from "../analyses/check/check.ts";
import { fileOf } from "../base/host/model-file.ts";
import { commandLine, counted, grouped } from "../base/text.ts";
import { assertWitness, assertNotWitness } from "../model/properties/witnesses.ts";
import { warnOfUnboundedChannel } from "../reports/check/advice-text.ts";
import { boundsOf, parametersText } from "../reports/check/bounds-text.ts";
import { assumingText, caveatNotes, warnOfAssumptions } from "../reports/check/caveats.ts";
import { HEAP, limitWords, problemLine } from "../reports/check/stop-text.ts";
import { choiceWords } from "../reports/render/command-lines.ts";
import { statesText } from "../reports/render/numbers.ts";
import { sanitize, sanitizeReport, wrapped } from "../reports/render/terminal.ts";
import { tracesText, traceText } from "../reports/trace/counterexample-text.ts";
import type { CheckOptions, CheckReport, PropertyReport } from "../results/report.ts";
import { type MatcherOutcome, unitOf } from "./outcome.ts";

/**
 * Runs `check` and prints warnings: about unbounded channels, since the test could otherwise time
 * out unexplained, and about unverified assumptions, since a passing matcher prints nothing.
 */
const checked = async (model: Model, options: CheckOptions): Promise<CheckReport> => {
  const report = await check(model, {
    onPile: (channel) => warnOfUnboundedChannel(model.name, channel),
    ...options,
  });
  warnOfAssumptions(report);
  return report;
};

export const checkHolds = async (model: Model, options: CheckOptions): Promise<MatcherOutcome> => {
  const report = await checked(model, options);
  const found = foundText(model, report);
  return { model, options, report, expectation: "hold", isSatisfied: isHolding(report), found };
};

const isHolding = (report: CheckReport): boolean | null => {
  const { verdict } = report;
  if (verdict === "holds-within-bounds") return uncovered(report).length === 0 ? true : null;
  return verdict === "violated" ? false : null;
};

/**
 * Properties that the verdict `holds-within-bounds` does not cover: kinds unsupported in
 * synchronous models and, with a bug, all but the property that the bug should violate.
 */
const uncovered = ({ properties }: CheckReport): readonly PropertyReport[] =>
  properties.filter(({ status }) => ["not-judged", "undecided", "violated"].includes(status));

const foundText = (model: Model, report: CheckReport): string => {
  if (report.verdict === "violated")
    return `it violates ${report.property}${lengthText(model, report)}${assumingText(report)}`;
  const names = uncovered(report).map(({ name, status }) => `${name} (${status})`);
  return names.length === 0
    ? `it holds within these bounds${assumingText(report)}`
    : `the verdict does not cover ${names.join(", ")}; select with the option "properties"`;
};

/** @param property the property that must be violated; undefined accepts any. */
export const checkViolates = async (
  model: Model,
  property: string | undefined,
  within: number,
  more: CheckOptions,
): Promise<MatcherOutcome> => {
  if (property !== undefined) assertNotWitness(model, property, more);
  const options = property === undefined ? more : { ...more, properties: [property] };
  const report = await checked(model, options);
  const expectation = `violate ${property ?? "a property"}${withinText(model, within)}`;
  const found = foundText(model, report);
  return {
    model,
    options,
    report,
    expectation,
    isSatisfied: isEndingWithin(report, within),
    found,
  };
};

export const checkReaches = async (
  model: Model,
  witness: string,
  within: number,
  more: CheckOptions,
): Promise<MatcherOutcome> => {
  assertWitness(model, witness);
  const options = { ...more, seek: witness };
  const report = await checked(model, options);
  const expectation = `reach ${witness}${withinText(model, within)}`;
  const isMet = report.verdict === "violated";
  const met = `it is reached${lengthText(model, report)}`;
  const found = isMet ? met : "it is unreachable within these bounds";
  return {
    model,
    options,
    report,
    expectation,
    isSatisfied: isEndingWithin(report, within),
    found,
  };
};

/**
 * Whether a violation occurs within the given trace length; null if unknown. A longer
 * counterexample rules that out only if it is minimal.
 */
const isEndingWithin = (report: CheckReport, within: number): boolean | null => {
  const isHeld = isHolding(report);
  if (isHeld !== false) return isHeld === null ? null : false;
  const { length, minimal } = report.counterexample ?? { length: 0, minimal: false };
  if (length <= within) return true;
  return minimal ? false : null;
};

const withinText = (model: Model, within: number): string =>
  within === Infinity ? "" : ` within ${counted(within, unitOf(model))}`;

const lengthText = (model: Model, { counterexample }: CheckReport): string =>
  counterexample === null ? "" : ` after ${counted(counterexample.length, unitOf(model))}`;

// The failure message of a matcher: expected and actual result, bounds, trace, and the command line
// to reproduce it.

export const failureText = (outcome: MatcherOutcome, isNot: boolean): string => {
  const { model, expectation, isSatisfied } = outcome;
  const found = isSatisfied === null ? inconclusiveText(outcome) : outcome.found;
  const headline = sanitize(
    `expected ${model.name} ${isNot ? "not " : ""}to ${expectation}: ${found}`,
  );
  const again = rerunCommand(outcome);
  const parts = [
    [headline],
    circumstancesOf(outcome),
    traceOf(outcome),
    again === null ? [] : ["to see it again:", `  ${sanitize(again)}`],
  ];
  const filled = parts.filter((lines) => lines.length > 0).map((lines) => lines.join("\n"));
  return filled.join("\n\n");
};

const circumstancesOf = ({ model, options, report }: MatcherOutcome): readonly string[] => {
  const { scenario, bug, parameters, states, method, generated, depth, verdict } = report;
  const given = parametersText(parameters);
  const variant = bug === null ? "" : `, with the bug ${bug}`;
  const bounds = [...given, ...boundsOf(model, report)].join("; ");
  const countsText = `${statesText(states, method)}, ${grouped(generated)} generated, depth ${depth}`;
  // With `seek`, `check` reports reaching the goal as `violated`, which would confuse here.
  const verdictRow = options.seek === undefined ? [["verdict   ", verdict] as const] : [];
  const rows = [
    ...verdictRow,
    ["scenario  ", `${scenario}${variant}`] as const,
    ["bounds    ", bounds] as const,
    ["explored  ", countsText] as const,
    ...caveatNotes(report).map((note) => ["note      ", note] as const),
    ...report.warnings.map((text) => ["warning   ", text] as const),
  ];
  return rows.map(([label, text]) => wrapped(label, sanitize(text)));
};

const traceOf = ({ model, options, report }: MatcherOutcome): readonly string[] => {
  const shown = sanitizeReport(report);
  const inRounds = model.vocabulary.synchronous === true;
  if (options.seek === undefined) return tracesText(shown, inRounds)[0] ?? [];
  if (shown.counterexample === null) return [];
  const words = { title: "witness", end: `meets ${sanitize(options.seek)}` };
  return traceText(shown.counterexample, words, inRounds);
};

/**
 * Explains why a check was inconclusive: a limit, vacuity, an invalid model, or no minimal trace.
 */
const inconclusiveText = (outcome: MatcherOutcome): string => {
  const { report } = outcome;
  return match(report.verdict)
    .with("budget-exceeded", () => `unknown, since ${stopText(outcome)}`)
    .with("vacuous", () => `the check is vacuous: ${vacuityText(outcome)}`)
    .with("invalid-model", () => `the model is invalid: ${problemText(outcome)}`)
    .with("violated", () => `${outcome.found}, but a shorter counterexample may exist`)
    .with("holds-within-bounds", () => outcome.found)
    .exhaustive();
};

const stopText = ({ options, report }: MatcherOutcome): string => {
  const { stopped, states, method, depth } = report;
  const limit = match(stopped)
    .with("states", () => `maxStates (${options.maxStates})`)
    .with("depth", () => `maxDepth (${options.maxDepth})`)
    .with("time", () => `timeout (${options.timeout} s)`)
    .with("strategies", () => `maxStrategies (${options.maxStrategies})`)
    .with("heap", () => HEAP)
    .with("memory", () => "memory")
    .with("interrupt", () => "the abort signal")
    .with(null, () => "a limit")
    .exhaustive();
  if (report.problem !== null) return `${limit} ended the search: ${problemLine(report.problem)}`;
  const covered = `${statesText(states, method)}, ${counted(depth, "level")}`;
  return `${limit} ended the search (${covered})`;
};

const vacuityText = ({ report }: MatcherOutcome): string => report.vacuity.join("; ");

const problemText = ({ report }: MatcherOutcome): string =>
  report.problem === null ? "unknown reason" : problemLine(report.problem);

/**
 * Builds the command line that reproduces a matcher's result. Returns null if the model's file is
 * unknown, or a parameter cannot be passed as an argument.
 */
const rerunCommand = ({ model, options, report }: MatcherOutcome): string | null => {
  const file = fileOf(model);
  const assigned = Object.keys(options.parameters ?? {}).map(
    (name) => [name, textOf(report, name)] as const,
  );
  const param = assigned.flatMap(([name, text]) => (text === null ? [] : [[name, text] as const]));
  if (file === null || param.length < assigned.length) return null;
  const { scenario, bug, properties, seek } = options;
  const chosen = {
    param,
    ...(scenario !== undefined && { scenario }),
    ...(bug !== undefined && { bug }),
  };
  // Without a counterexample, reproducing the result needs the same search limits, so print them.
  const limits = report.counterexample === null ? limitWords(options) : [];
  const path = report.counterexample?.path ?? null;
  if (seek !== undefined) return commandLine("witness", file, seek, ...choiceWords(chosen, limits));
  const selected = { ...chosen, ...(properties !== undefined && { property: properties }) };
  if (path !== null) return commandLine("replay", file, "--path", path, ...choiceWords(selected));
  const method = options.method === undefined ? [] : ["--method", options.method];
  return commandLine("check", file, ...choiceWords(selected, [...method, ...limits]));
};

const textOf = ({ parameters }: CheckReport, name: string): string | null => {
  const value = parameters[name];
  return value === undefined || (typeof value === "object" && value !== null)
    ? null
    : String(value);
};
