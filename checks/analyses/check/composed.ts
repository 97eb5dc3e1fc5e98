/**
 * Builds the report of a compositional check, which verifies a recursive protocol by combining the
 * results of its recursive calls.
 */
import type { Composition } from "../../engine/composition/compose.ts";
import { counterexampleOf } from "../../semantics/traces/replayer.ts";
import { strategyReplayer, turnsUntil } from "../../semantics/traces/round-counterexample.ts";
import type { Instance } from "../../model/instance.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import type { Counterexample } from "../../results/report.ts";
import { unfiredRules } from "./coverage.ts";
import { missedWitnesses, propertyReport, unviolatedVerdict } from "./statuses.ts";
import { RECURSION } from "../../engine/reductions/assumptions.ts";

/** @throws Error if the counterexample does not replay: the model's `recursion` is then wrong. */
export const composedReportOf = (instance: Instance, composition: Composition) => {
  const { statuses, states, initial, depth, seconds, stopped, worst } = composition;
  const isSettled = (property: CheckedProperty): boolean =>
    statuses.some((status) => status.property === property && status.settled !== null);
  const properties = statuses.map(({ property }) => property);
  const vacuity = stopped === null ? missedWitnesses(properties, isSettled) : [];
  return {
    verdict: worst === null ? unviolatedVerdict(stopped, vacuity) : ("violated" as const),
    property: worst?.property.name ?? null,
    properties: properties.map((property) =>
      propertyReport(property, isSettled(property) ? depth : null, stopped === null),
    ),
    states,
    initial,
    generated: states,
    cut: 0,
    depth,
    seconds,
    stopped,
    vacuity,
    ...(worst === null && stopped === null && { assumptions: [RECURSION] }),
    rules: unfiredRules(instance),
    counterexample: worst === null ? null : verifiedCounterexample(instance, composition, worst),
  };
};

/**
 * Validates a compositional result by replaying the traitors' worst strategy through the rules,
 * which must give the same violation, lie count and length.
 */
const verifiedCounterexample = (
  instance: Instance,
  { statuses }: Composition,
  { property, strategy, lies, length }: NonNullable<Composition["worst"]>,
): Counterexample => {
  const turns = turnsUntil(instance, strategy, property);
  const properties = statuses.map(({ property }) => property);
  const shown = { property, properties, minimal: true };
  const found = counterexampleOf(strategyReplayer(instance), { strategy, turns }, shown);
  if (found.lies === lies && found.length === length) return found;
  throw new Error(
    `the recursion of ${instance.model.name} does not match its rules: composition gives ` +
      `${lies} lies and ${length} messages, the rules give ${found.lies} and ${found.length}`,
  );
};
