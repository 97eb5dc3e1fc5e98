/**
 * Derives each property's status and the overall verdict, for both state search and compositional
 * checking.
 */
import {
  isViolation,
  isWitness,
  type CheckedProperty,
} from "../../model/properties/checked-property.ts";
import type { LivenessViolation } from "../../engine/liveness/result.ts";
import type { Search } from "../../engine/search/search.ts";
import type { LivenessOutcome } from "./liveness.ts";
import type { PropertyReport, Verdict } from "../../results/report.ts";

/**
 * Builds the report entry of one property.
 * @param depth the BFS level at which it was violated or met; null if neither happened.
 * @param isComplete whether the whole bounded state space was explored.
 */
export const propertyReport = (
  property: CheckedProperty,
  depth: number | null,
  isComplete: boolean,
): PropertyReport => {
  const seen = { name: property.name, kind: property.definition.kind, depth };
  if (depth !== null) return { ...seen, status: isViolation(property) ? "violated" : "met" };
  if (!isComplete) return { ...seen, status: "unknown" };
  if (property.outOfReach) return { ...seen, status: "out-of-reach" };
  if (property.refinement !== undefined)
    return { ...seen, status: "holds", refinement: property.refinement.report };
  return { ...seen, status: isWitness(property) ? "not-met" : "holds" };
};

/**
 * Builds the report entry of a liveness property; an incomplete search cannot show that it holds.
 */
export const livenessReport = ({ property, result, search }: LivenessOutcome): PropertyReport => {
  const seen = { name: property.name, kind: property.definition.kind, depth: null };
  if (result?.status === "violated") {
    const depth = search.found.levelOf(result.row);
    return { ...seen, status: "violated", depth, ...lengthsOf(search, result) };
  }
  if (result === null || !search.isComplete) return { ...seen, status: "unknown" };
  if (result.status !== "undecided") return { ...seen, status: "holds" };
  return { ...seen, status: property.outOfReach ? "out-of-reach" : "undecided" };
};

const lengthsOf = (
  { found }: Search,
  { lasso }: LivenessViolation,
): Pick<PropertyReport, "lasso"> => {
  if (lasso === undefined) return {};
  const loop = found.levelOf(lasso.prefix[0]!) - 1 + lasso.prefix.length - 1;
  return { lasso: { length: loop + lasso.loop.length, loop } };
};

/**
 * Explains which liveness results are vacuous: the property is never triggered, is undecided, or
 * holds although the scenario lists it in `outOfReach` (expected to be undecided).
 */
export const vacuousLiveness = (liveness: readonly LivenessOutcome[]): readonly string[] =>
  liveness.flatMap(({ property: { name, decides, outOfReach }, result, search }) => {
    if (!decides || result === null || !search.isComplete) return [];
    if (result.status === "never-due") return [`${name} is never triggered`];
    if (result.status === "undecided")
      return outOfReach ? [] : [`${name} is undecided: ${result.reason}`];
    return outOfReach && result.status === "holds"
      ? [`${name} holds, although the scenario lists it in outOfReach`]
      : [];
  });

/** Vacuity reasons for witnesses (`sometimes` properties) that no reachable state satisfies. */
export const missedWitnesses = (
  properties: readonly CheckedProperty[],
  isSettled: (property: CheckedProperty) => boolean,
): readonly string[] =>
  properties
    .filter((property) => property.decides && isWitness(property) && !isSettled(property))
    .map(({ name }) => `${name} is never met`);

/** The verdict of a check that found no violation: budget exceeded, vacuous, or holds. */
export const unviolatedVerdict = (stopped: string | null, vacuity: readonly string[]): Verdict => {
  if (stopped !== null) return "budget-exceeded";
  return vacuity.length > 0 ? "vacuous" : "holds-within-bounds";
};
