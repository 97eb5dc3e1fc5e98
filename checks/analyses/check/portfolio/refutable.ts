import type { Instance } from "../../../model/instance.ts";
import {
  type CheckedProperty,
  isViolation,
  propertyScope,
} from "../../../model/properties/checked-property.ts";

/**
 * Whether a single run can show that a property is violated. With time, `lossy` or `countsVotes`, a
 * run may only seem to end or to repeat, which takes a search to find out.
 */
export const isRefutableBySimulation = (
  { time, scenario }: Instance,
  property: CheckedProperty,
): boolean => {
  if (!isViolation(property)) return false;
  const scope = propertyScope(property);
  if (scope === "state" || scope === "step") return true;
  if (time !== null || scenario.lossy === true) return false;
  return scope !== "run" || scenario.countsVotes !== true;
};
