/** Relates a user's edit of a model to the original, so that a counterexample can name its faulty step. */
import type { Model } from "../../models/language/protocol.ts";
import { InvalidModel, unlessThrows, UsageError } from "../base/errors.ts";
import { picked } from "../base/values.ts";
import { type Choice, instanceOf } from "./instance.ts";
import { markAsEditOf } from "./mutant.ts";

/**
 * Takes the rules of `original` as the correct ones for `edited`, unless the two differ in their
 * vocabulary. After a renaming, for example, the first step that differs would be innocent.
 */
export const compareWithOriginal = (edited: Model, original: Model, choice: Choice): void => {
  // The scenarios, the initial states and the hints stay as edited, so that both runs start alike.
  const { joint: _j, quorum: _q, ...kept } = edited;
  const parts = picked(original, "vocabulary", "rules", "joint", "quorum");
  const correct = { ...kept, ...parts };

  const isComparable = () => vocabularyText(edited, choice) === vocabularyText(correct, choice);
  if (unlessThrows(UsageError, () => unlessThrows(InvalidModel, isComparable)))
    markAsEditOf(edited, correct);
};

/** Serialises the parameters, and the types of each node's state and events. */
const vocabularyText = (model: Model, choice: Choice): string => {
  const { parameters, nodes } = instanceOf(model, choice);
  const types = nodes.map(({ id, shape, receives, inputs }) => {
    const events = [...receives, ...inputs.filter(({ kind }) => kind !== "restart")];
    return [id, shape, events.map((event) => [event.tag, event.shape])];
  });
  return JSON.stringify([parameters, types]);
};
