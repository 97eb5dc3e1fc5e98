/**
 * Derives each property's status, the reasons for vacuity and the overall verdict, for both state
 * search and compositional checking.
 */
import { lowerBound } from "../../base/collections.ts";
import { stoppedSteps } from "../../engine/reductions/stopped-joint-steps.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import type { Tables } from "../../engine/states/tables.ts";
import type { Instance } from "../../model/instance.ts";
import {
  type CheckedProperty,
  isViolation,
  isWitness,
  propertyScope,
} from "../../model/properties/checked-property.ts";
import type { PropertyReport, Verdict } from "../../results/report.ts";
import type { CheckQuestion } from "./task.ts";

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
  const entry = { name: property.name, kind: property.definition.kind, depth };
  if (depth !== null) return { ...entry, status: isViolation(property) ? "violated" : "met" };
  if (!isComplete) return { ...entry, status: "unknown" };
  if (property.outOfReach) return { ...entry, status: "out-of-reach" };
  if (property.refinement !== undefined)
    return { ...entry, status: "holds", refinement: property.refinement.report };
  return { ...entry, status: isWitness(property) ? "not-met" : "holds" };
};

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
export const vacuityReasonsOf = (question: CheckQuestion, search: CheckingSearch) => {
  const { instance, properties } = question;
  const { isComplete, monitor, tables } = search;
  if (!isComplete) return [];

  const unchecked = monitor.sawQuiescence ? [] : decidingIn("final", properties);
  const unused = unusedBudgets(tables);
  return [
    ...missedWitnesses(properties, (property) => monitor.settled.has(property)),
    ...unchecked.map(({ name }) => `${name} is never checked: no reachable state is quiescent`),
    ...properties.flatMap((property) =>
      monitor.settled.has(property) ? [] : refinementVacuity(property),
    ),
    ...unused.map(({ name }) => `${name} is never used`),
    ...stoppedSteps(instance).map(
      (tag) => `${tag} never happens: it needs a node that is down, cut off or a traitor`,
    ),
    ...(instance.inRounds ? [] : inactivityReasons(question, search)),
  ];
};

/** Returns the budgets that the scenario must use, but that no step on these tables has used. */
export const unusedBudgets = ({
  instance,
  environment: { spent },
}: Tables): Instance["budgets"]["pools"] =>
  requiredBudgets(instance, (amount, at) => amount > 0 && !spent.has(at));

const decidingIn = (scope: "final" | "step", properties: readonly CheckedProperty[]) =>
  properties.filter((property) => property.decides && propertyScope(property) === scope);

/** Returns the budgets that satisfy `matches`, except those that the scenario lists as `unused`. */
const requiredBudgets = (
  instance: Instance,
  matches: (amount: number, pool: number) => boolean,
) => {
  const excused: ReadonlySet<string> = new Set(instance.scenario.unused);
  return instance.budgets.pools.filter(
    ({ amount, unusedName }, at) => matches(amount, at) && !excused.has(unusedName),
  );
};

/**
 * Returns the reason why the check of a refinement is vacuous, or an empty list. It is vacuous if
 * no step of the model changes the specification's state: any specification with the same initial
 * state would then pass.
 * A scenario that expects no such change lists the property in `outOfReach`, which inverts the
 * test.
 */
const refinementVacuity = ({ name, decides, outOfReach, refinement }: CheckedProperty) => {
  if (!decides || refinement === undefined || refinement.hasMoved !== outOfReach) return [];
  const { model } = refinement.report;
  return outOfReach
    ? [`${name} takes steps of ${model}, although the scenario lists it in outOfReach`]
    : [`${name} only stutters: no step changes the state of ${model}`];
};

/**
 * If a search has found no transition within the scenario's bounds, returns the reasons for the
 * verdict `vacuous`: properties were then checked on initial states at most.
 */
const inactivityReasons = (
  { instance, properties }: CheckQuestion,
  { states, fullTransitions, found: { starts, outside } }: CheckingSearch,
): readonly string[] => {
  if (fullTransitions > starts.length) {
    const startsOutside = lowerBound(outside, starts.length);
    const staysInside = states > starts.length - startsOutside || outside.length === startsOutside;
    return staysInside ? [] : ["every action leads outside the bounds"];
  }

  const stepProperties = decidingIn("step", properties);
  const disabled = requiredBudgets(instance, (amount) => amount === 0);
  return [
    ...stepProperties.map(({ name }) => `${name} is never checked: no action is ever enabled`),
    ...(states === 0 ? ["all initial states are outside the bounds: none is expanded"] : []),
    ...disabled.map(({ name }) => `${name} is 0, and no action is ever enabled`),
  ];
};
