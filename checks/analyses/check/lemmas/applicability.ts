/** Says, without running a rule, what keeps a check or a property from the method `lemmas`. */
import { isSafetyGoal } from "../../../engine/lemmas/goals/property-goals.ts";
import { obstacleToLocalGraphs } from "../../../engine/lemmas/graphs/support.ts";
import { type CheckedProperty, isWitness, propertyScope } from "../../../model/properties/checked-property.ts";
import type { CheckQuestion } from "../task.ts";
import { needsGlobalStates } from "./scenario-method.ts";

/** Returns why lemmas can decide nothing of a check, or null. */
export const obstacleToLemmas = (question: CheckQuestion): string | null => {
  const { instance, options } = question;
  if (needsGlobalStates(options)) return "an option of the check needs global states";
  return obstacleToLocalGraphs(instance);
};

export const isDecidableByLemmas = (property: CheckedProperty): boolean =>
  isSafetyGoal(property) || (isWitness(property) && propertyScope(property) === "state");
