/**
 * Remembers the functions and schemas with which a model was declared. Its tables can be changed
 * later, even through a shallow copy, so their identity does not show that they are unchanged.
 */
import type { Model } from "./protocol-types.ts";

const DECLARED = new WeakMap<Model, readonly unknown[]>();

const leavesOf = (value: unknown): readonly unknown[] =>
  typeof value === "object" && value !== null
    ? Object.entries(value).flatMap(([key, part]) => [key, ...leavesOf(part)])
    : [value];

const partsOf = ({ vocabulary, population, initial, rules, recursion }: Model) =>
  leavesOf({ vocabulary, population, initial, rules, recursion });

/** Returns its argument. Only composition asks, so a model without a recursion is not remembered. */
export const rememberParts = (model: Model): Model => {
  if (model.recursion !== undefined) DECLARED.set(model, partsOf(model));
  return model;
};

/** Whether a model has the vocabulary, rules and recursion with which `original` was declared. */
export const hasPartsOf = (original: Model, model: Model): boolean => {
  const [declared, parts] = [DECLARED.get(original), partsOf(model)];
  return declared?.length === parts.length && declared.every((part, at) => part === parts[at]);
};
