/**
 * Verifies each role's number of nodes. `Family` fits a linear term in n and t to three values of
 * the model's `population`; symbolic execution shows that this term is right at all sizes.
 */
import { minus, type Linear } from "../../../base/linear.ts";
import type { Fields } from "../../../base/values.ts";
import { sizeParametersOf } from "../../../model/instance/thresholds.ts";
import type { Family } from "../family.ts";
import { executeSymbolically } from "./evaluator.ts";
import { type Oracle, termOf } from "./execution.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import { numberOf } from "./opaque.ts";
import { unknownNumber } from "./rule-calls.ts";
import type { Sources } from "../../../model/functions/syntax/sources.ts";

const refuse = (): never => giveUp("it is not a sum of multiples of n and t; write it as one");

const ORACLE: Oracle = { ask: refuse, callBuiltIn: refuse };

/**
 * The prover guesses each role's number of nodes, such as `n - 1`, from three calls of the model's
 * `population`. This verifies the guess (the role's `size`) for all n and t.
 * @throws UnsupportedOperation if symbolic execution cannot show this.
 */
export const verifyPopulation = (
  sources: Sources,
  family: Family,
  constants = family.constants,
): void => {
  const { model, roles, sized } = family;
  const { n, t } = sizeParametersOf(model);
  const parameters = {
    ...constants,
    ...Object.fromEntries([...sized].map((name) => [name, unknownNumber(name)])),
    [n]: numberOf("n"),
    ...(t !== undefined && { [t]: numberOf("t") }),
  };

  const counts = executeSymbolically(sources, ORACLE, model.population, [parameters]) as Fields;
  for (const name of Object.keys(model.vocabulary.roles)) {
    const size = roles.find((role) => role.name === name)?.size ?? 0;
    const difference: Linear = minus(termOf(counts[name]) ?? refuse(), size);
    if (Object.keys(difference).length > 0) refuse();
  }
};
