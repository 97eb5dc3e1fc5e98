/**
 * Derives each property's status, the reasons for vacuity and the overall verdict, for both state
 * search and compositional checking.
 */
import { lowerBound } from "../../base/collections.ts";
import type { LivenessViolation } from "../../engine/liveness/result.ts";
import { stoppedSteps } from "../../engine/reductions/assumptions.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import type { Search } from "../../engine/search/search.ts";
import type { Instance } from "../../model/instance.ts";
import {
  type CheckedProperty,
  isViolation,
  isWitness,
  propertyScope,
} from "../../model/properties/checked-property.ts";
import type { PropertyReport, Verdict } from "../../results/report.ts";
import type { LivenessOutcome } from "./liveness.ts";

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

/**
 * Lists the reasons why a check is vacuous: unmet witnesses, unused fault budgets, properties never
 * evaluated. Empty if the search was incomplete.
 */
export const vacuityReasonsOf = (
  instance: Instance,
  properties: readonly CheckedProperty[],
  search: CheckingSearch,
): readonly string[] => {
  const { budgets, scenario } = instance;
  const { isComplete, monitor, tables } = search;
  if (!isComplete) return [];
  const unchecked = properties.filter(
    (property) => property.decides && propertyScope(property) === "final" && !monitor.sawQuiescence,
  );
  const excused: ReadonlySet<string> = new Set(scenario.unused);
  const { spent } = tables.environment;
  const unused = budgets.pools.filter(
    ({ amount, unusedName }, at) => amount > 0 && !excused.has(unusedName) && !spent.has(at),
  );
  return [
    ...missedWitnesses(properties, (property) => monitor.settled.has(property)),
    ...unchecked.map(({ name }) => `${name} is never checked: no reachable state is quiescent`),
    ...properties.flatMap((property) =>
      monitor.settled.has(property) ? [] : idleMapping(property),
    ),
    ...unused.map(({ name }) => `${name} is never used`),
    ...stoppedSteps(instance).map(
      (tag) => `${tag} never happens: it needs a node that is down, cut off or a traitor`,
    ),
    ...(instance.inRounds ? [] : inactivityReasons(instance, properties, search)),
  ];
};

/**
 * A mapping under which every step stutters refines any specification with that initial state. A
 * scenario that expects this lists the property in `outOfReach`.
 */
const idleMapping = ({ name, decides, outOfReach, refinement }: CheckedProperty) => {
  if (!decides || refinement === undefined || refinement.hasMoved !== outOfReach) return [];
  const { model } = refinement.report;
  return outOfReach
    ? [`${name} takes steps of ${model}, although the scenario lists it in outOfReach`]
    : [`${name} only stutters: no step changes the state of ${model}`];
};

/**
 * Vacuity reasons for a search with no transition inside the bounds, which checks properties on
 * initial states at most.
 */
const inactivityReasons = (
  { budgets, scenario }: Instance,
  properties: readonly CheckedProperty[],
  { states, generated, found: { starts, outside } }: CheckingSearch,
): readonly string[] => {
  if (generated > starts.length) {
    const startsOutside = lowerBound(outside, starts.length);
    const staysInside = states > starts.length - startsOutside || outside.length === startsOutside;
    return staysInside ? [] : ["every action leads outside the bounds"];
  }
  const stepProperties = properties.filter(
    (property) => property.decides && propertyScope(property) === "step",
  );
  const excused: ReadonlySet<string> = new Set(scenario.unused);
  const disabled = budgets.pools.filter(
    ({ amount, unusedName }) => amount === 0 && !excused.has(unusedName),
  );
  return [
    ...stepProperties.map(({ name }) => `${name} is never checked: no action is ever enabled`),
    ...(states === 0 ? ["all initial states are outside the bounds: none is expanded"] : []),
    ...disabled.map(({ name }) => `${name} is 0, and no action is ever enabled`),
  ];
};
