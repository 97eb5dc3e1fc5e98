/** Reverses the sets and maps of a value, to find out whether a function depends on their order. */
import { isExact } from "../../models/language/merged-votes.ts";
import type { Outcome } from "../../models/language/protocol.ts";
import { isCompound } from "../base/values.ts";
import { isHiddenField } from "../results/hidden-fields.ts";

/** Turns lists into sets, since an observation often lists a set's members for `every` or `some`. */
export const unordered = (value: unknown): unknown => {
  if (!isCompound(value) || isCertificate(value)) return value;
  if (Array.isArray(value) || isCollection(value)) return new Set([...value].map(unordered));
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, unordered(field)]));
};

/** Ignores the order of outcomes and of messages, since a broadcast often loops over a set. */
export const effectOf = (outcomes: readonly Outcome<object>[]) =>
  new Set(
    outcomes.map(({ state, sends }) => ({
      state,
      sends: new Set(sends.flatMap((send) => send.to.map((to) => ({ ...send, to })))),
    })),
  );

const isCollection = (value: unknown): value is Set<unknown> | Map<unknown, unknown> =>
  value instanceof Set || value instanceof Map;

/** A certificate carries marks that a copy would lose. */
const isCertificate = (value: object): boolean =>
  value instanceof Set && (Object.getPrototypeOf(value) !== Set.prototype || isExact(value));

/** Whether a value has a set or map with several members. */
export const hasOrder = (value: unknown): boolean => {
  if (!isCompound(value) || isCertificate(value)) return false;
  return isCollection(value)
    ? value.size > 1 || [...value].some(hasOrder)
    : Object.entries(value).some(([name, field]) => !isHiddenField(name) && hasOrder(field));
};

/** Copies a value, with the members of all its sets and maps in the opposite order. */
export const reversed = <T>(value: T): T => reversedCopy(value) as T;

const reversedCopy = (value: unknown): unknown => {
  if (!hasOrder(value)) return value;
  if (Array.isArray(value)) return value.map(reversed);
  if (value instanceof Set) return new Set([...value].map(reversed).toReversed());
  if (value instanceof Map) return new Map([...value].map(reversed).toReversed() as []);
  return Object.fromEntries(
    Object.entries(value as object).map(([name, field]) => [
      name,
      isHiddenField(name) ? field : reversed(field),
    ]),
  );
};
