/** Says, without running a rule, what keeps a check or a property from the method `lemmas`. */
import { isSafetyGoal } from "../../../engine/lemmas/goals/property-goals.ts";
import { obstacleToLocalGraphs } from "../../../engine/lemmas/graphs/support.ts";
import {
  type CheckedProperty,
  isWitness,
  propertyScope,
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
