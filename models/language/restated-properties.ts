/**
 * Gives a property that reads the history variable a second form, over facts, for the solver alone.
 * Searches, replays and programs that read the property see only its predicate.
 */
import type { Model, Property } from "./protocol-types.ts";

/** A property's key of its `Restatement`. JSON and digests skip a symbol, and copies keep it. */
const RestatementId: unique symbol = Symbol.for("strategos/restatement");

interface Restatement {
  readonly original: Property;
  readonly overFacts: Property;
  readonly history: object;
}

/**
 * The caller must test that both forms agree on every history, if each recorded message counts as
 * a fact of its receiver. A proof verifies only that the receiver does hold that fact.
 * @param history the model's `history`, which records the payloads of received messages.
 */
export const restateOverFacts = (
  original: Property,
  overFacts: Property,
  history: object,
): Property => Object.assign({ [RestatementId]: { original, overFacts, history } }, original);

/** Returns a property's form over facts, unless a derived model has changed it or the history. */
export const restatementOf = (model: Model, property: Property): Restatement | undefined => {
  const restated = Reflect.get(property, RestatementId) as Restatement | undefined;
  if (restated === undefined || restated.history !== model.history) return undefined;
  const isUnchanged = Object.entries(property).every(
    ([key, part]) => part === Reflect.get(restated.original, key),
  );
  return isUnchanged ? restated : undefined;
};
