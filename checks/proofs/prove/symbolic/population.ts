/**
 * Verifies each role's number of nodes. `Family` fits a linear term in n and t to three values of
 * the model's `population`; symbolic execution shows that this term is right at all sizes.
 */
import { minus, type Linear, valueOfTerm } from "../../../base/linear.ts";
import { type Fields, orNull } from "../../../base/values.ts";
import { callModel } from "../../../model/apply.ts";
import { sizeParametersOf } from "../../../model/instance/thresholds.ts";
import type { Family } from "../family.ts";
import { constantsIn } from "./constants.ts";
import { executeSymbolically } from "./evaluator.ts";
import { type Oracle, termOf } from "./execution.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import { mapLeaves, numberOf, OpaqueNumber } from "./opaque.ts";
import { unknownNumber } from "./rule-calls.ts";
import { trialSizesFor } from "./trial-sizes.ts";
import type { Sources } from "../../../model/functions/syntax/sources.ts";

const refuse = (): never => giveUp("it is not a sum of multiples of n and t; write it as one");

const ORACLE: Oracle = { ask: refuse, callBuiltIn: refuse };

/**
 * The prover guesses each role's number of nodes, such as `n - 1`, from three calls of the model's
 * `population`. This verifies the guess (the role's `size`) for all n and t.
 * @throws UnsupportedOperation if symbolic execution cannot show this, or JavaScript disagrees.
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

  for (const size of trialSizesFor(constantsIn(sources, [model.population], family.constants)))
    for (const tolerated of t === undefined ? [0] : [Math.floor((size - 1) / 3), size])
      crossCheckPopulation(family, parameters, counts, size, tolerated);
};

/** Has JavaScript compute the `counts` that the interpreter has derived from opaque `parameters`. */
const crossCheckPopulation = (
  { model }: Family,
  parameters: Fields,
  counts: Fields,
  n: number,
  t: number,
): void => {
  const valueOf = (name: string): number => (name.startsWith("-") ? 0 : name === "t" ? t : n);
  const concrete = (value: unknown): unknown =>
    mapLeaves(value, (leaf) =>
      leaf instanceof OpaqueNumber ? valueOfTerm(leaf.term, valueOf) : leaf,
    );

  const call = () => Reflect.apply(model.population, undefined, [concrete(parameters)]) as Fields;
  const native = orNull(() => callModel(call, { rule: "population" }));
  if (Object.keys(model.vocabulary.roles).some((role) => native?.[role] !== concrete(counts[role])))
    giveUp(`it acts otherwise on opaque values than at n = ${n}, t = ${t}`);
};
