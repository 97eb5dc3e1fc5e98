/** The verdict that theory predicts for a model's parameters, such as n > 3m. */
import type { Model, Prediction } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import { callModel } from "../../model/apply.ts";
import { print } from "../../model/schema/print.ts";
import type { Cell } from "../../results/bounds-report.ts";

const PREDICTIONS: ReadonlySet<unknown> = new Set(["holds", "violated", "n/a"]);

const predictionOf = (model: Model, parameters: object): Prediction | null => {
  const predicted: unknown =
    callModel(() => model.predicts?.(parameters), { rule: "predicts" }) ?? null;
  if (predicted !== null && !PREDICTIONS.has(predicted))
    throw new UsageError(
      `predicts of ${model.name}: expected holds, violated or n/a, actual ${print(predicted)}`,
    );
  return predicted as Prediction | null;
};

/**
 * Returns the verdict that the model's `predicts` function gives, or null if it gives none.
 * @throws UsageError if `predicts` returns an invalid value.
 */
export const predictedOf = (model: Model, parameters: object): Cell["expected"] => {
  const predicted = predictionOf(model, parameters);
  return predicted === "holds" ? "holds-within-bounds" : predicted;
};
