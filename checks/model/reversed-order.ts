/** Reverses the sets and maps of a value, to find out whether a function depends on their order. */
import { isExact } from "../../models/language/merged-votes.ts";
import type { Outcome } from "../../models/language/protocol.ts";
import { areEqual } from "../base/collections.ts";
import { isCompound } from "../base/values.ts";
import { isHiddenField } from "../results/hidden-fields.ts";

/** Turns lists into sets, since an observation often lists a set's members for `every` or `some`. */
export const unordered = (value: unknown): unknown => {
  if (!isCompound(value) || isCertificate(value)) return value;
  if (Array.isArray(value) || isCollection(value)) return new Set([...value].map(unordered));
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, unordered(field)]));
};

/**
 * Converts outcomes to a value by which two calls of a rule can be compared. Ignores the order of
 * outcomes and of messages, since a broadcast often loops over a set.
 */
export const effectOf = (outcomes: readonly Outcome<object>[]) =>
  new Set(
    outcomes.map(({ state, sends }) => ({
      state,
      sends: new Set(sends.flatMap((send) => send.to.map((to) => ({ ...send, to })))),
    })),
  );

const isCollection = (value: unknown): value is Set<unknown> | Map<unknown, unknown> =>
  value instanceof Set || value instanceof Map;

/**
 * Whether a value is a certificate, which must not be copied, since the copy would lose its marks.
 */
const isCertificate = (value: object): boolean =>
  value instanceof Set && (Object.getPrototypeOf(value) !== Set.prototype || isExact(value));

/** Lists the sets and maps within a value that have several members. */
const orderedPartsOf = (value: unknown): readonly object[] => {
  if (!isCompound(value) || isCertificate(value)) return [];
  if (!isCollection(value))
    return Object.entries(value).flatMap(([name, field]) =>
      isHiddenField(name) ? [] : orderedPartsOf(field),
    );
  return [...(value.size > 1 ? [value] : []), ...[...value].flatMap(orderedPartsOf)];
};

/** Copies an input, or a part of it, with some of its sets and maps in the opposite order. */
export type Reversal = <T>(value: T) => T;

/** Of an input with more sets and maps, only this many are reversed alone. */
const MAX_SINGLE_REVERSALS = 6;

/**
 * Lists ways to reorder an input; none if it has no order. The first reverses all sets and maps. Each
 * other reverses one, since two sets that are compared as lists stay equal if both are reversed.
 */
export const reversalsOf = (input: unknown): readonly Reversal[] => {
  const parts = orderedPartsOf(input);
  const singles = parts.length > 1 ? parts.slice(0, MAX_SINGLE_REVERSALS) : [];
  return parts.length === 0
    ? []
    : [reversalOf(() => true), ...singles.map((chosen) => reversalOf((part) => part === chosen))];
};

const reversalOf = (isReversed: (collection: object) => boolean): Reversal => {
  const copyOf = (value: unknown): unknown => {
    if (!isCompound(value) || isCertificate(value)) return value;
    const isRecord = !Array.isArray(value) && !isCollection(value);
    const parts: readonly unknown[] = isRecord ? Object.values(value) : [...value];
    const names = isRecord ? Object.keys(value) : [];
    const copies = parts.map((part, at) => (isHiddenField(names[at] ?? "") ? part : copyOf(part)));
    if (isCollection(value) && value.size > 1 && isReversed(value)) copies.reverse();
    else if (areEqual(parts, copies)) return value;

    if (isRecord) return Object.fromEntries(names.map((name, at) => [name, copies[at]]));
    if (value instanceof Map) return new Map(copies as [unknown, unknown][]);
    return value instanceof Set ? new Set(copies) : copies;
  };
  return <T>(value: T): T => copyOf(value) as T;
};
