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
  readonly records: "payloads" | "states";
}

/**
 * @param history the model's `history`.
 * @param records what the history records for this property: facts of a node's next state, or the
 * payloads of messages. A proof verifies that the receiver holds each such payload as a fact.
 */
export const restateOverFacts = (
  original: Property,
  overFacts: Property,
  history: object,
  records: Restatement["records"] = "payloads",
): Property =>
  Object.assign({ [RestatementId]: { original, overFacts, history, records } }, original);

/** Returns a property's form over facts, unless a derived model has changed it or the history. */
export const restatementOf = (model: Model, property: Property): Restatement | undefined => {
  const restated = Reflect.get(property, RestatementId) as Restatement | undefined;
  if (restated === undefined || restated.history !== model.history) return undefined;
  const isUnchanged = Object.entries(property).every(
    ([key, part]) => part === Reflect.get(restated.original, key),
  );
  return isUnchanged ? restated : undefined;
};
