/** Detects vacuous checks: unmet witnesses, unused fault budgets, properties never evaluated. */
import { stoppedSteps } from "../../engine/reductions/assumptions.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import { lowerBound } from "../../engine/search/levels.ts";
import type { Instance } from "../../model/instance.ts";
import { propertyScope, type CheckedProperty } from "../../model/properties/checked-property.ts";
import { missedWitnesses } from "./statuses.ts";

/** Lists the reasons why a check is vacuous; empty if the search was incomplete. */
export const vacuityOf = (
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
