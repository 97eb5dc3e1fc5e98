/** Evaluates a model's `figures`: metrics computed from its parameters alone, with no search. */
import type { Model } from "../../../models/language/protocol.ts";
import { InvalidModel } from "../../base/errors.ts";
import { callModel } from "../../model/apply.ts";
import { deepFreeze } from "../../model/freeze.ts";
import type { Cell } from "../../results/bounds-report.ts";
import { described, print, quote } from "../../model/schema/print.ts";

/**
 * Evaluates a model's metrics for one combination of parameter values.
 * @throws InvalidModel if a metric throws or does not return a finite number.
 */
export const metricsOf = (
  { figures }: Pick<Model, "figures">,
  parameters: object,
): Pick<Cell, "figures"> => {
  if (figures === undefined) return {};
  const given = deepFreeze(parameters);
  const valueOf = (name: string, metric: (parameters: unknown) => unknown): number => {
    const place = { rule: `figure ${quote(name)} for ${print(given)}` };
    const value = callModel(() => metric(given), place);
    if (typeof value === "number" && Number.isFinite(value)) return value;
    throw new InvalidModel(`expected a finite number, actual ${described(value)}`, place);
  };
  const values = Object.entries(figures).map(([name, metric]) => [name, valueOf(name, metric)]);
  return { figures: Object.fromEntries(values) as Readonly<Record<string, number>> };
};
