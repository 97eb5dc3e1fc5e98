import { hasDetectors, type Instance } from "../../../model/instance.ts";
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

/**
 * Whether a violation that a bulk run has found owes nothing to a simplification of the scenario. Such
 * a run fills no tables of the engine, from which a check could verify these.
 * @param seesInbox whether an observation reads `inboxEmpty`.
 */
export const isRefutableByBulkRun = (
  instance: Instance,
  property: CheckedProperty,
  seesInbox: boolean,
): boolean => {
  const { time, scenario, nodes } = instance;
  const limitsDeadlines = nodes.some(({ inputs }) =>
    inputs.some(({ left, budget }) => left !== undefined && budget >= 0),
  );
  if (time !== null && (time.resolution > 1 || limitsDeadlines)) return false;
  if (seesInbox && scenario.lossy === true) return false;

  const hasObsolete = nodes.some(({ receives }) => receives.some(({ obsolete }) => obsolete));
  const isOfSteps = ["state", "step"].includes(propertyScope(property));
  return !hasObsolete || (isOfSteps && !seesInbox && !hasDetectors(instance));
};
