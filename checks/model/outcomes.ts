/** Calls a role's `initial` function and validates the result. */
import type { Context, Model, Outcome } from "../../models/language/protocol.ts";
import { InvalidModel } from "../base/errors.ts";
import { callModel, checkedOutcome } from "./apply.ts";
import { firstDifference } from "./difference.ts";

/**
 * The possible initial states of one node, each with the messages that it sends.
 * @throws InvalidModel if there are none, or `initial` is not deterministic.
 */
export const outcomesOf = (
  model: Model,
  role: string,
  context: Context,
): readonly Outcome<object>[] => {
  const place = { rule: `initial.${role}` };
  const outcomes = callModel(() => model.initial[role]!(context), place);
  if (
    firstDifference(
      outcomes,
      callModel(() => model.initial[role]!(context), place),
    ) !== null
  )
    throw new InvalidModel("it is not deterministic: two calls return different results", place);
  if (!Array.isArray(outcomes) || outcomes.length === 0)
    throw new InvalidModel("expected a list of one outcome or more", place);
  return outcomes.map((given) => {
    const outcome = checkedOutcome(given, place);
    if (outcome === null) throw new InvalidModel("expected become(...), actual null", place);
    return outcome;
  });
};
