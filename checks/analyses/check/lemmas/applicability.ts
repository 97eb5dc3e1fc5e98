/** Says, without running a rule, what keeps a check or a property from the method `lemmas`. */
import { obstacleToLocalGraphs } from "../../../engine/lemmas/graphs/support.ts";
import { storesVotes } from "../../../engine/lemmas/symbolic/forgotten.ts";
import { writtenRecordersOf } from "../../../model/facts/fact-records.ts";
import {
  type CheckedProperty,
  isSafetyGoal,
  isWitness,
  propertyScope,
  readsHistory,
} from "../../../model/properties/checked-property.ts";
import type { CheckTask } from "../task.ts";
import { needsGlobalStates } from "../options.ts";

/** Returns why lemmas can decide nothing of a check, or null. */
export const obstacleToLemmas = ({
  instance,
  options,
  observers,
  limits,
}: CheckTask): string | null => {
  if (needsGlobalStates({ ...options, ...observers }) || limits.maxDepth < Infinity)
    return "an option of the check needs global states";
  return obstacleToLocalGraphs(instance);
};

export const isDecidableByLemmas = (property: CheckedProperty): boolean =>
  isSafetyGoal(property) || (isWitness(property) && propertyScope(property) === "state");

/**
 * Whether symbolic graphs are worth trying: the protocol is Byzantine, and stores votes. Their edges
 * have no events, so no property may read what the model's own recorders write.
 */
export const suitsSymbolicGraphs = ({
  instance,
  properties,
}: Pick<CheckTask, "instance" | "properties">): boolean =>
  instance.model.traitors !== undefined &&
  obstacleToLocalGraphs(instance) === null &&
  storesVotes(instance) &&
  !(
    readsHistory(instance, properties) && Object.keys(writtenRecordersOf(instance.model)).length > 0
  );
