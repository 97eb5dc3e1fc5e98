/** Determines which parameters a model's functions read, and which parameter is its node count. */
import type { Model } from "../../../models/language/protocol.ts";
import { UsageError, unlessThrows } from "../../base/errors.ts";
import { counted } from "../../base/text.ts";
import type { Fields } from "../../base/values.ts";
import { callModel } from "../../model/apply.ts";
import { FieldReads } from "../../model/functions/field-reads.ts";
import { parametersOf, rangesOf } from "../../model/instance/parameters.ts";

/** The parameters of the model's first scenario, with defaults filled in. */
export const defaultParameters = (model: Model): Fields => {
  const [scenario] = Object.values(model.scenarios);
  return parametersOf(model, scenario?.parameters ?? {}, {});
};

/** Resolves parameters and fills in defaults; null if the model rejects the combination. */
export const validParametersOf = (model: Model, given: object, replaced: Fields): Fields | null =>
  unlessThrows(UsageError, () => parametersOf(model, given, replaced));

/**
 * Uses a proxy to record which parameters a model function reads in the first scenario. Returns
 * them in declaration order.
 */
export const namesReadBy = (model: Model, rule: "predicts" | "population"): readonly string[] => {
  const reads = new FieldReads();
  // Only a plain record can be watched, and parameters have a prototype that detects misspellings.
  const parameters = reads.watch({ ...defaultParameters(model) });
  callModel(() => model[rule]?.(parameters), { rule });
  return rangesOf(model).flatMap(({ name }) => (reads.has(name) ? [name] : []));
};

/** Returns the total number of nodes that have one of the given roles. Default: all roles. */
export const populationOf = (
  model: Model,
  parameters: Fields,
  roles: readonly string[] = Object.keys(model.vocabulary.roles),
): number => {
  const counts = callModel(() => model.population(parameters), { rule: "population" });
  return roles.reduce((sum, role) => sum + (counts?.[role] ?? 0), 0);
};

/**
 * The parameter that `--nodes` sets: `nodes` if the model has it, otherwise the parameter that
 * equals the total node count, such as `servers`.
 * @throws UsageError naming the parameters that determine the node count, if neither exists.
 */
export const sizeParameterOf = (model: Model): string => {
  if (rangesOf(model).some(({ name }) => name === "nodes")) return "nodes";

  const names = namesReadBy(model, "population");
  const defaults = defaultParameters(model);
  const size = populationOf(model, defaults);
  if (names.length === 1 && defaults[names[0]!] === size) return names[0]!;

  const options = names.map((name) => `--param ${name}`).join(" and ");
  const remedy =
    names.length === 0 ? `it always has ${counted(size, "node")}` : `set its size with ${options}`;
  throw new UsageError(`unknown parameter "nodes" of ${model.name}; ${remedy}`);
};
