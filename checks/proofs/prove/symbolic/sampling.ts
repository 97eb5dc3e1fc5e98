/**
 * The fallback for a function that cannot be executed symbolically: it is only tested at sample
 * sizes. This file records where and why symbolic execution failed, for the verdict, and chooses
 * the numbers around which to sample.
 */
import { grouped } from "../../../base/text.ts";
import { locateRules } from "../../../base/host/host.ts";
import type { Sampled } from "../../../results/prove-report.ts";
import { type ModelPart, OutsideFragment } from "../fragment.ts";
import {
  locateSites,
  type UnsupportedOperation,
} from "../../../model/functions/syntax/unsupported.ts";

/**
 * Names a function of the model that is only tested at sample sizes, with the source line at which
 * its symbolic execution failed, and the reason.
 */
export interface SamplingCause extends Omit<Sampled, "property"> {}

/**
 * A function is tested at system sizes near each constant in its code. Constants below this value
 * are skipped, since the standard sample sizes already cover them.
 */
const MIN_CONSTANT = 4;
/**
 * A function is tested at system sizes near the constants in its code. If it has many constants,
 * only this many of the smallest and this many of the largest are used.
 */
const EXTREMES = 8;

export const samplingCauseOf = (
  { name, rule }: ModelPart,
  { message, sites }: UnsupportedOperation,
): SamplingCause => {
  const place = locateSites(sites) ?? locateRules([rule ?? {}])[0] ?? null;
  return { part: name, place, reason: message };
};

/**
 * Builds the error for a function that fails both symbolic execution and sampling.
 * @param evidence a sentence that says why sampling failed.
 */
export const samplingRefusal = (
  { part, place, reason }: SamplingCause,
  evidence: string,
): OutsideFragment => new OutsideFragment({ name: part }, `${reason}. ${evidence}`, place);

/**
 * Chooses the numbers of nodes at which to test a function that cannot be executed symbolically.
 * They come from the function's constants, since code such as `n > 50` changes its behaviour near
 * 50.
 * @param constants the numbers that the function can read.
 * @param reach the largest number of nodes that can be tested.
 * @param findLimits returns the constants that may interact with a node's index or id, or with a
 * count of nodes, as in `index < 50_000`.
 * @throws OutsideFragment if such a constant exceeds `reach`, so that no test would cover it.
 */
export const boundariesOf = (
  samplingCause: SamplingCause,
  constants: readonly number[],
  reach: number,
  findLimits: () => readonly number[],
): readonly number[] => {
  const isFar = constants.some((constant) => constant > reach);
  const largest = isFar ? findLimits().reduce((maximum, limit) => Math.max(maximum, limit), 0) : 0;
  if (largest > reach)
    throw samplingRefusal(
      samplingCause,
      `It also uses the number ${grouped(largest)}, which no sample reaches`,
    );
  return extremesOf(constants, reach);
};

/** Selects the smallest and the largest of the constants, up to `reach`, that deserve own samples. */
export const extremesOf = (constants: readonly number[], reach: number): readonly number[] => {
  const sorted = [...new Set(constants)]
    .filter((constant) => constant >= MIN_CONSTANT && constant <= reach)
    .toSorted((left, right) => left - right);
  return sorted.filter((_, index) => index < EXTREMES || index >= sorted.length - EXTREMES);
};
