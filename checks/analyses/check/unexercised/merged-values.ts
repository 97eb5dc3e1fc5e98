/**
 * Combines the values that a property observes of made-up histories. If one history has a quorum
 * for a and another a quorum for b, a history could have both, although few made-up ones do.
 */
import { equal, type Observed } from "../../../../models/language/protocol.ts";
import { distinctBy } from "../../../base/collections.ts";
import type { Random } from "../../../base/random.ts";
import { isRecord } from "../../../base/values.ts";
import { deepFreeze } from "../../../model/freeze.ts";
import { textOf } from "../../../model/observed.ts";

/** Returns a generator of the observed values and of their unions. Rare values come as often as others. */
export const mergingDrawer = (observed: readonly unknown[], random: Random): (() => unknown) => {
  const distinct = distinctBy(observed, (value) => textOf(value as Observed));
  const draw = (): unknown => distinct[random.below(distinct.length)];
  return () => (random.below(2) === 0 ? draw() : deepFreeze(merged(draw(), draw())));
};

const merged = (one: unknown, other: unknown): unknown => {
  if (Array.isArray(one) && Array.isArray(other)) return union(one, other);
  if (one instanceof Set && other instanceof Set) return new Set(union([...one], [...other]));
  if (one instanceof Map && other instanceof Map)
    return new Map(mergedEntries([...one], [...other]));
  if (!isRecord(one) || !isRecord(other)) return one;
  return Object.fromEntries(mergedEntries(Object.entries(one), Object.entries(other)));
};

const union = (items: readonly unknown[], others: readonly unknown[]): readonly unknown[] => [
  ...items,
  ...others.filter((other) => !items.some((item) => equal(item, other))),
];

const mergedEntries = <Key>(
  entries: readonly (readonly [Key, unknown])[],
  others: readonly (readonly [Key, unknown])[],
): readonly (readonly [Key, unknown])[] => [
  ...entries.map(([key, value]) => {
    const other = others.find(([otherKey]) => equal(key, otherKey));
    return [key, merged(value, other?.[1])] as const;
  }),
  ...others.filter(([otherKey]) => !entries.some(([key]) => equal(key, otherKey))),
];
