/** Finds out which parameters a model's functions read, and which of them counts its nodes. */
import type { Model } from "../../../models/language/protocol.ts";
import { counted } from "../../base/counted.ts";
import { UsageError } from "../../base/errors.ts";
import { callModel } from "../../model/apply.ts";
import { parametersOf, rangesOf } from "../../model/parameters.ts";

type Values = Readonly<Record<string, unknown>>;

/** The parameters of the first scenario, with defaults. */
export const usualValues = (model: Model): Values => {
  const [scenario] = Object.values(model.scenarios);
  return parametersOf(model, scenario?.parameters ?? {}, {});
};

/** All parameters with defaults; null if the model does not allow them together. */
export const allowedOf = (model: Model, given: object, replaced: Values): Values | null => {
  try {
    return parametersOf(model, given, replaced);
  } catch (error) {
    if (error instanceof UsageError) return null;
    throw error;
  }
};

/** The parameters that a function of the model reads in the first scenario, in declared order. */
export const namesReadBy = (model: Model, rule: "predicts" | "population"): readonly string[] => {
  const read = new Set<string | symbol>();
  const noting = new Proxy(usualValues(model), {
    get: (values, name) => {
      read.add(name);
      return Reflect.get(values, name) as unknown;
    },
  });
  callModel(() => model[rule]?.(noting), { rule });
  return rangesOf(model).flatMap(({ name }) => (read.has(name) ? [name] : []));
};

/** The number of nodes of all roles together. */
export const populationOf = (model: Model, parameters: Values): number => {
  const counts = callModel(() => model.population(parameters), { rule: "population" });
  return Object.keys(model.vocabulary.roles).reduce((sum, role) => sum + (counts?.[role] ?? 0), 0);
};

/**
 * The parameter that `--nodes` sets: that of this name, or else the one that is the number of all
 * nodes, such as `servers`.
 * @throws UsageError that names the parameters on which that number depends.
 */
export const sizeParameterOf = (model: Model): string => {
  if (rangesOf(model).some(({ name }) => name === "nodes")) return "nodes";
  const names = namesReadBy(model, "population");
  const usual = usualValues(model);
  const size = populationOf(model, usual);
  if (names.length === 1 && usual[names[0]!] === size) return names[0]!;
  const options = names.map((name) => `--param ${name}`).join(" and ");
  const remedy =
    names.length === 0 ? `it always has ${counted(size, "node")}` : `set its size with ${options}`;
  throw new UsageError(`unknown parameter "nodes" of ${model.name}; ${remedy}`);
};
