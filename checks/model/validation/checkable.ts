/** Filters out properties that the model language accepts but the checker does not support yet. */
import type { Model, Property } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import type { PropertyReport } from "../../results/report.ts";
import { declaredName, type NamedProperty } from "../instance/for-each.ts";
import { KINDS } from "../kinds.ts";

/**
 * Whether the checker supports a property. In a model of synchronous rounds, it supports only
 * predicates on single states or on final states, and none on steps or whole runs.
 */
export const isSupported = ({ vocabulary }: Model, { kind }: Property): boolean =>
  !vocabulary.synchronous || ["state", "final"].includes(KINDS[kind].scope);

/**
 * The selected properties that can be checked.
 * @throws UsageError if properties were selected and none of them can be checked.
 */
export const checkableProperties = (model: Model, selected: readonly NamedProperty[]) => {
  const supported = selected.filter(({ definition }) => isSupported(model, definition));
  const [first] = selected;
  if (supported.length === 0 && first !== undefined)
    assertCheckable(model, declaredName(model, first.name));
  return supported;
};

/** The names of the selected properties that the checker does not support for this model. */
export const uncheckableNames = (model: Model, chosen?: readonly string[]): readonly string[] =>
  withUnchecked(model, chosen, []).map(({ name }) => name);

/** @throws UsageError if the checker does not support the property for this model. */
export const assertCheckable = (model: Model, name: string): void => {
  const property = model.properties[name]!;
  if (isSupported(model, property)) return;
  const what = `property "${name}" of ${model.name}`;
  throw new UsageError(`${what}: ${property.kind} cannot be checked yet in synchronous rounds`);
};

/**
 * Adds a report with status `not-judged` (not checked) for each selected property that is
 * unsupported or skipped, in declaration order.
 */
export const withUnchecked = (
  model: Model,
  chosen: readonly string[] | undefined,
  checked: readonly PropertyReport[],
  skipped: readonly string[] = [],
): readonly PropertyReport[] =>
  Object.entries(model.properties).flatMap(([name, property]): readonly PropertyReport[] => {
    const reports = checked.filter((report) => declaredName(model, report.name) === name);
    if (reports.length > 0) return reports;
    const isSelected = chosen?.some((choice) => declaredName(model, choice) === name) ?? true;
    if (!isSelected || (isSupported(model, property) && !skipped.includes(name))) return [];
    return [{ name, kind: property.kind, status: "not-judged", depth: null }];
  });
