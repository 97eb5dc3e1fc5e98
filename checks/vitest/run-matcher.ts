/** Runs the check behind each Vitest matcher. */
import type { Model } from "../../models/language/protocol.ts";
import { check } from "../analyses/check/check.ts";
import { counted } from "../base/text.ts";
import { assertWitness, assertNotWitness } from "../model/properties/witnesses.ts";
import { assumingText, warnOfAssumptions } from "../reports/check/caveats.ts";
import { warnOfUnboundedChannel } from "../reports/check/unbounded-channel-text.ts";
import type { CheckOptions, CheckReport, PropertyReport } from "../results/report.ts";
import { unitOf, type MatcherOutcome } from "./outcome.ts";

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
