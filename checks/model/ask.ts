/** Evaluates predicates of properties. */
import type { Observed } from "../../models/language/protocol.ts";
import { InvalidModel } from "../base/errors.ts";
import { callModel } from "./apply.ts";
import { deepFreeze } from "./freeze.ts";
import { described } from "./schema/print.ts";

/** One function of an observation, as the engine calls it. */
export type Look = (value: object, context: object) => Observed;

/**
 * The answer of a predicate. It is called twice on frozen input, to detect hidden state.
 * @param of name of the property, for messages.
 * @throws InvalidModel if it throws, mutates, is not deterministic, or returns no boolean.
 */
export const askPredicate = (
  holds: (...seen: readonly object[]) => unknown,
  seen: readonly object[],
  of: string,
): boolean => {
  const place = { rule: of };
  deepFreeze(seen);
  const answer = callModel(() => holds(...seen), place);
  if (answer !== callModel(() => holds(...seen), place) && typeof answer === "boolean")
    throw new InvalidModel("it is not deterministic: asked twice, it answers differently", place);
  if (typeof answer === "boolean") return answer;
  throw new InvalidModel(`expected true or false, actual ${described(answer)}`, place);
};
