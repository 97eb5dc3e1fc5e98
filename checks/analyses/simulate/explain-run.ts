/** Turns a violating list of the interpreter's actions into the violation that a report shows. */
import { isRealRun } from "../../engine/reductions/votes/confirm-path.ts";
import { spelledPathOf } from "../../engine/states/path.ts";
import { type CheckedProperty, readsHistory } from "../../model/properties/checked-property.ts";
import { Interpreter } from "../../semantics/interpreter/interpreter.ts";
import type { Interned } from "../../semantics/network/envelopes.ts";
import { actionReplayer, type PlainPath } from "../../semantics/traces/counterexample.ts";
import { counterexampleOf } from "../../semantics/traces/replayer.ts";
import type { ExplainedViolation } from "./coverage.ts";
import { shrinkRun } from "./shrink-run.ts";

/**
 * Replays, shrinks and explains a run that violates a safety property, without listing forgeries.
 * @param properties all checked properties.
 * @param confirm may reject the shrunk run by throwing.
 * @throws Error if the run cannot happen, or does not violate the property.
 * @throws InvalidModel if the model fails in the run.
 */
export const explainRun = (
  { instance, envelopes }: Interned,
  properties: readonly CheckedProperty[],
  property: CheckedProperty,
  run: PlainPath,
  confirm?: (shrunk: PlainPath) => void,
): ExplainedViolation => {
  const keepsHistory = readsHistory(instance, properties);
  const interpreter = new Interpreter(instance, keepsHistory, envelopes);
  const isReal = (candidate: PlainPath): boolean =>
    isRealRun(interpreter, keepsHistory, property, candidate);

  // Counted votes add runs to the model. Shrinking must not turn a real run into one of those.
  let shrunk = shrinkRun(interpreter, property, run);
  if (!isReal(shrunk) && isReal(run)) shrunk = shrinkRun(interpreter, property, run, isReal);
  confirm?.(shrunk);

  const options = { property, properties, minimal: false };
  const trace = counterexampleOf(actionReplayer(interpreter), shrunk, options);
  return {
    property: property.name,
    counterexample: { ...trace, path: spelledPathOf(interpreter, shrunk) },
  };
};
