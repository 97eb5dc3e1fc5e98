/**
 * Checks a recursive protocol, such as oral messages, by combining the outcomes of its
 * sub-instances instead of visiting states. A pass assumes that the rules follow the model's
 * declared `recursion`.
 */
import { host } from "../../base/host/host.ts";
import { compose, type Composition } from "../../engine/composition/compose.ts";
import { FOLLOWS_DECLARED_RECURSION } from "../../engine/reductions/assumptions.ts";
import { memoryLimitOf } from "../../engine/search/limits.ts";
import type { Instance } from "../../model/instance.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import type { Counterexample } from "../../results/report.ts";
import { counterexampleOfStrategy } from "../../semantics/traces/round-counterexample.ts";
import { unfiredRules } from "./coverage.ts";
import { type InstanceResult, EMPTY_CHECK_RESULT } from "./result.ts";
import { missedWitnesses, propertyReport, unviolatedVerdict } from "./statuses.ts";
import { type CheckTask, searchSettingsOf } from "./task.ts";

export const checkByComposition = async (task: CheckTask): Promise<InstanceResult> => {
  const { instance, properties, options, limits, deadline } = task;
  options.checkpoints?.note("no checkpoints are written: composition visits no states");

  const composition = await compose(instance, properties, searchSettingsOf(task), host, options);
  const result = resultOfComposition(instance, {
    ...composition,
    seconds: deadline.elapsedSeconds,
  });
  return { ...result, memoryLimit: memoryLimitOf(limits, composition.stopped) };
};

/**
 * Converts the outcome of a compositional check to a result, with a trace if there is a violation.
 * @throws Error if the counterexample does not replay: the model's `recursion` is then wrong.
 */
export const resultOfComposition = (
  instance: Instance,
  composition: Composition,
): InstanceResult => {
  const { statuses, states, initial, depth, seconds, stopped, skipped, worst } = composition;
  const isSettled = (property: CheckedProperty): boolean =>
    statuses.some((status) => status.property === property && status.settled !== null);
  const properties = statuses.map(({ property }) => property);
  const reasons = new Map(composition.undecided.map(({ property, reason }) => [property, reason]));
  const isOpen = composition.undecided.some(({ property }) => property.decides);
  const vacuity = stopped === null && !isOpen ? missedWitnesses(properties, isSettled) : [];

  return {
    ...EMPTY_CHECK_RESULT,
    verdict: worst === null ? unviolatedVerdict(isOpen ? "open" : stopped, vacuity) : "violated",
    property: worst?.property.name ?? null,
    properties: properties.map((property) =>
      reasons.has(property)
        ? { ...propertyReport(property, null, false), reason: reasons.get(property)! }
        : propertyReport(property, isSettled(property) ? depth : null, stopped === null),
    ),
    states,
    initial,
    generated: states,
    depth,
    seconds,
    stopped,
    ...(skipped !== undefined && { skipped }),
    vacuity,
    ...(worst === null && stopped === null && { assumptions: [FOLLOWS_DECLARED_RECURSION] }),
    rules: unfiredRules(instance),
    counterexample: worst === null ? null : replayWorstStrategy(instance, composition, worst),
  };
};

/**
 * Builds the counterexample for the minimal violation (fewest lies, then shortest) that a
 * compositional check has found, by replaying the traitors' messages through the model's rules.
 * @throws Error unless the replay gives the same violation, number of lies and length.
 */
const replayWorstStrategy = (
  instance: Instance,
  { statuses }: Composition,
  { property, strategy, lies, length, isMinimal }: NonNullable<Composition["worst"]>,
): Counterexample => {
  const properties = statuses.map(({ property }) => property);
  const shown = { property, properties, minimal: isMinimal };
  const found = counterexampleOfStrategy(instance, strategy, shown);
  if (found.lies === lies && found.length === length) return found;

  throw new Error(
    `the recursion of ${instance.model.name} does not match its rules: composition gives ` +
      `${lies} lies and ${length} messages, the rules give ${found.lies} and ${found.length}`,
  );
};
