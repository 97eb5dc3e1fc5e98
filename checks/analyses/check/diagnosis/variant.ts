/** A variant of a scenario: some of its numbers changed, and perhaps some fields bounded. */
import type { Model, Scenario } from "../../../../models/language/protocol.ts";
import { isRecord, picked } from "../../../base/values.ts";
import type { SmallerScenario } from "../../../results/diagnosis-report.ts";
import { constraintOf, constraintSource, type FieldBound, keySource } from "./field-bounds.ts";

/** A number at a place in a scenario, such as `["faults", "drop"]`. */
export interface NumberSetting {
  readonly path: readonly string[];
  readonly value: number;
}

export interface Variant {
  /** Of two settings with the same path, the later one counts. */
  readonly settings: readonly NumberSetting[];
  readonly bounds: readonly FieldBound[];
  readonly network?: "bag";
}

export const UNCHANGED: Variant = { settings: [], bounds: [] };

/** The fields of a scenario whose numbers bound a run. */
export const BUDGET_FIELDS = ["faults", "limits", "caps"] as const;

/** Lists the numbers at any depth of a record. */
export const numbersIn = (value: unknown, path: readonly string[]): readonly NumberSetting[] => {
  if (typeof value === "number") return [{ path, value }];
  if (!isRecord(value)) return [];
  return Object.entries(value).flatMap(([name, part]) => numbersIn(part, [...path, name]));
};

const withSetting = (
  record: object,
  { path: [name = "", ...rest], value }: NumberSetting,
): object => {
  const part: unknown = Reflect.get(record, name);
  const changed =
    rest.length === 0 ? value : withSetting(isRecord(part) ? part : {}, { path: rest, value });
  return { ...record, [name]: changed };
};

const isParameter = ({ path }: NumberSetting): boolean => path[0] === "parameters";

/** The parameters that a variant changes. They are passed as options, as `--param` passes them. */
export const changedParameters = ({ settings }: Variant): SmallerScenario["parameters"] =>
  Object.fromEntries(settings.filter(isParameter).map(({ path, value }) => [path[1], value]));

/**
 * The fault budgets that a variant changes. Null if it changes anything else, or a budget that says
 * how far a read may lag, which `--fault` cannot give.
 */
export const changedFaults = (scenario: Scenario, variant: Variant): object | null => {
  const { settings } = variant;
  if (settings.length === 0 || settings.some(({ path }) => path[0] !== "faults")) return null;

  const changed = Object.entries(scenarioWith(scenario, variant).faults ?? {}).filter(([name]) =>
    settings.some(({ path }) => path[1] === name),
  );
  const hasLag = changed.some(([, budget]) => isRecord(budget) && "behind" in budget);
  return hasLag && settings.some(({ path }) => path[2] !== "times")
    ? null
    : Object.fromEntries(changed);
};

/** Applies all of a variant but its parameters. */
export const scenarioWith = (
  scenario: Scenario,
  { settings, bounds, network }: Variant,
): Scenario => ({
  ...scenario,
  ...(network && { network }),
  ...settings
    .filter((setting) => !isParameter(setting))
    .reduce<object>(withSetting, picked(scenario, ...BUDGET_FIELDS)),
  ...(bounds.length > 0 && { within: constraintOf(bounds, scenario.within) }),
});

export const modelWith = (model: Model, scenario: string, variant: Variant): Model => ({
  ...model,
  scenarios: { ...model.scenarios, [scenario]: scenarioWith(model.scenarios[scenario]!, variant) },
});

/** Returns the source text of each field of the scenario that a variant changes. */
export const linesOf = (scenario: Scenario, variant: Variant): readonly string[] => {
  const changed = scenarioWith(scenario, variant);
  const budgets = ([...BUDGET_FIELDS, "network", "delay"] as const)
    .filter((field) => sourceOf(changed[field]) !== sourceOf(scenario[field]))
    .map((field) => `${field}: ${sourceOf(changed[field])}`);
  if (variant.bounds.length === 0) return budgets;

  // The scenario's own constraint has no source text to extend, so the user must merge the two.
  const remark = scenario.within === undefined ? "" : " /* and the present condition */";
  return [...budgets, `within: ${constraintSource(variant.bounds)}${remark}`];
};

const sourceOf = (value: unknown): string => {
  if (Array.isArray(value)) return `[${value.map(sourceOf).join(", ")}]`;
  if (!isRecord(value)) return typeof value === "string" ? JSON.stringify(value) : String(value);
  const fields = Object.entries(value).map(
    ([name, part]) => `${keySource(name)}: ${sourceOf(part)}`,
  );
  return fields.length === 0 ? "{}" : `{ ${fields.join(", ")} }`;
};
