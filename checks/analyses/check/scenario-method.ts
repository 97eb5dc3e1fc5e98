/** Turns a scenario's field `method`, and those that go with it, into options of `check` and `simulate`. */
import type { Model } from "../../../models/language/protocol.ts";
import { picked, withoutUndefined } from "../../base/values.ts";
import { chosenScenario } from "../../model/validation/named.ts";
import { validateParts } from "../../model/validation/parts.ts";
import type { SimulateOptions } from "../../results/simulate-report.ts";
import { type InternalCheckOptions, needsGlobalStates } from "./options.ts";

/**
 * Adds the scenario's `method` and `skip` to the options of a check, unless the caller has chosen
 * another method. Lemmas also give way to an option that needs a search. A sample does not, since
 * the search of its scenario may not even get through its first state.
 */
export const withScenarioMethod = (
  model: Model,
  given: InternalCheckOptions,
): InternalCheckOptions => {
  validateParts(model);
  const { method, skip = [] } = model.scenarios[chosenScenario(model, given)] ?? {};
  if (method === undefined || (given.method ?? method) !== method) return given;
  if (given.implicitMethods === false || given.request !== undefined) return given;
  const needsSearch = needsGlobalStates(given) || (given.maxDepth ?? given.reduce) !== undefined;
  if (method === "lemmas" && needsSearch) return given;

  // `fastest` has nothing to add, and would refuse a pass that names an assumption.
  const { fastest: _, ...options } = given;
  return { ...options, method, ...((given.properties ?? given.bug) === undefined && { skip }) };
};

/** Adds the scenario's `seed`, `runs` and `steps` to the options of a simulation that lack them. */
export const withScenarioSample = (model: Model, given: SimulateOptions): SimulateOptions => {
  validateParts(model);
  const scenario = model.scenarios[chosenScenario(model, given)];
  return { ...(scenario && picked(scenario, "seed", "runs", "steps")), ...withoutUndefined(given) };
};

type MethodOptions = Pick<InternalCheckOptions, "scenario" | "bug" | "method">;

/** Whether `check` with a user's options tries random runs in place of a search. */
export const isSampledCheck = (model: Model, options: MethodOptions): boolean =>
  (options.method ?? model.scenarios[chosenScenario(model, options)]?.method) === "simulation";

/** Returns the option with which an analysis that needs all states gets them of a sampled scenario. */
export const unsampled = (model: Model, options: MethodOptions): { readonly method?: "search" } =>
  isSampledCheck(model, options) ? { method: "search" } : {};
