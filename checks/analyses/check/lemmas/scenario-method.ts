/** Turns a scenario's fields `method` and `skip` into options of `check`. */
import type { Model } from "../../../../models/language/protocol.ts";
import { chosenScenario } from "../../../model/validation/named.ts";
import { validateParts } from "../../../model/validation/parts.ts";
import { type InternalCheckOptions, needsGlobalStates } from "../options.ts";

/**
 * Adds the scenario's `method` and `skip` to the options of a check, unless the caller has chosen
 * another method, or an option that needs a search.
 */
export const withScenarioMethod = (
  model: Model,
  given: InternalCheckOptions,
): InternalCheckOptions => {
  validateParts(model);
  const { method, skip = [] } = model.scenarios[chosenScenario(model, given)] ?? {};
  if (method === undefined || (given.method ?? method) !== method) return given;
  if (needsGlobalStates(given) || (given.maxDepth ?? given.reduce) !== undefined) return given;
  if (given.implicitMethods === false || given.request !== undefined) return given;

  // `fastest` has nothing to add, and would refuse a pass that names an assumption.
  const { fastest: _, ...options } = given;
  return { ...options, method, ...((given.properties ?? given.bug) === undefined && { skip }) };
};
