/** Derives each property's status and the overall verdict, for search and composition alike. */
import { isViolation, isWitness, type Claim } from "../../model/properties/claims.ts";
import type { Violated } from "../../engine/liveness/answer.ts";
import type { Search } from "../../engine/search/search.ts";
import type { Promised } from "./liveness.ts";
import type { PropertyReport, Verdict } from "../../results/report.ts";

/**
 * Builds the report entry of one property.
 * @param depth the BFS level at which it was violated or met; null if neither happened.
 * @param isComplete whether the whole bounded state space was explored.
 */
export const propertyReport = (
  claim: Claim,
  depth: number | null,
  isComplete: boolean,
): PropertyReport => {
  const seen = { name: claim.name, kind: claim.property.kind, depth };
  if (depth !== null) return { ...seen, status: isViolation(claim) ? "violated" : "met" };
  if (!isComplete) return { ...seen, status: "unknown" };
  if (claim.outOfReach) return { ...seen, status: "out-of-reach" };
  return { ...seen, status: isWitness(claim) ? "not-met" : "holds" };
};

/**
 * Builds the report entry of a liveness property; an incomplete search cannot show that it holds.
 */
export const promiseReport = ({ claim, answer, search }: Promised): PropertyReport => {
  const seen = { name: claim.name, kind: claim.property.kind, depth: null };
  if (answer?.status === "violated") {
    const depth = search.found.levelOf(answer.row);
    return { ...seen, status: "violated", depth, ...lengthsOf(search, answer) };
  }
  if (answer === null || !search.isComplete) return { ...seen, status: "unknown" };
  if (answer.status !== "undecided") return { ...seen, status: "holds" };
  return { ...seen, status: claim.outOfReach ? "out-of-reach" : "undecided" };
};

const lengthsOf = ({ found }: Search, { lasso }: Violated): Pick<PropertyReport, "lasso"> => {
  if (lasso === undefined) return {};
  const loop = found.levelOf(lasso.stem[0]!) - 1 + lasso.stem.length - 1;
  return { lasso: { length: loop + lasso.loop.length, loop } };
};

/** Vacuity reasons for liveness properties: never triggered, undecided, or wrongly `outOfReach`. */
export const emptyPromises = (promised: readonly Promised[]): readonly string[] =>
  promised.flatMap(({ claim: { name, decides, outOfReach }, answer, search }) => {
    if (!decides || answer === null || !search.isComplete) return [];
    if (answer.status === "never-due") return [`${name} is never triggered`];
    if (answer.status === "undecided")
      return outOfReach ? [] : [`${name} is undecided: ${answer.reason}`];
    return outOfReach && answer.status === "holds"
      ? [`${name} holds, although the scenario lists it in outOfReach`]
      : [];
  });

/** Vacuity reasons for witnesses (`sometimes` properties) that no reachable state satisfies. */
export const missedWitnesses = (
  claims: readonly Claim[],
  isSettled: (claim: Claim) => boolean,
): readonly string[] =>
  claims
    .filter((claim) => claim.decides && isWitness(claim) && !isSettled(claim))
    .map(({ name }) => `${name} is never met`);

/** The verdict of a check that found no violation: budget exceeded, vacuous, or holds. */
export const unviolatedVerdict = (stopped: string | null, vacuity: readonly string[]): Verdict => {
  if (stopped !== null) return "budget-exceeded";
  return vacuity.length > 0 ? "vacuous" : "holds-within-bounds";
};
