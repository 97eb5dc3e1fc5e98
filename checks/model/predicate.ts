/** Evaluates the predicate of a property. */
import type { Observed } from "../../models/language/protocol.ts";
import { InvalidModel } from "../base/errors.ts";
import { callModel } from "./apply.ts";
import { deepFreeze } from "./freeze.ts";
import { described } from "./schema/print.ts";

/** An observation function: projects a value onto the part that a property inspects. */
export type ObserveFunction = (value: object, context: object) => Observed;

/**
 * Evaluates a predicate. Calls it twice on frozen input, to detect hidden state.
 * @param of the property's name, for error messages.
 * @throws InvalidModel if it throws, mutates, is not deterministic, or returns a non-boolean.
 */
export const evaluatePredicate = (
  holds: (...seen: readonly object[]) => unknown,
  seen: readonly object[],
  of: string,
): boolean => {
  const place = { rule: of };
  deepFreeze(seen);
  const result = callModel(() => holds(...seen), place);
  if (result !== callModel(() => holds(...seen), place) && typeof result === "boolean")
    throw new InvalidModel("it is not deterministic: two calls return different results", place);
  if (typeof result === "boolean") return result;
  throw new InvalidModel(`expected true or false, actual ${described(result)}`, place);
};

/** Like `evaluatePredicate`, but faster: it neither freezes the input nor repeats the call. */
export const evaluateOnce: typeof evaluatePredicate = (holds, seen, of) => {
  const result = callModel(() => holds(...seen), { rule: of });
  return typeof result === "boolean" ? result : evaluatePredicate(holds, seen, of);
};
