/**
 * Makes up values whose records resemble each other. A property over a collection of records often
 * fails only if several of them match, as two quorums of votes in one ballot do, and independent
 * random records almost never match. So a collection grows by copies of its records, with the same
 * change in each: the votes {a for 1} become {a, b for 1}, and then {a, b for 1; a, b for 2}.
 */
import { range } from "../../../base/collections.ts";
import type { Random } from "../../../base/random.ts";
import { isRecord } from "../../../base/values.ts";
import { randomValueOf } from "../../../model/schema/random-value.ts";
import type { Shape } from "../../../model/schema/shape.ts";

const MAX_CHANGES = 10;
/** A collection of this size gets no further copies. */
const MAX_ITEMS = 32;

type Change = (value: unknown) => unknown;

/**
 * Returns a value after some random changes. The result may lie outside the schema.
 * @param ids the names of all nodes.
 */
export const relatedValueOf = (
  value: unknown,
  shape: Shape,
  ids: readonly string[],
  random: Random,
): unknown => {
  const draw = (part: Shape): unknown => randomValueOf(part, ids, random);

  const changeOf = (part: Shape): Change => {
    if (part.kind === "refined") return changeOf(part.of);
    if (part.kind === "list") return changeOfItems(part.item);
    if (part.kind === "set") {
      const change = changeOfItems(part.item);
      return (set) => new Set(change([...(set as ReadonlySet<unknown>)]));
    }
    if (part.kind === "map") {
      const change = changeOfItems({ kind: "tuple", items: [part.key, part.value] });
      const changed = (entries: unknown) => change(entries) as readonly [string, unknown][];
      return part.record
        ? (record) => Object.fromEntries(changed(Object.entries(record as object)))
        : (map) => new Map(changed([...(map as ReadonlyMap<unknown, unknown>)]));
    }
    if (part.kind === "tuple" && part.items.length > 0) {
      const at = random.below(part.items.length);
      const change = changeOf(part.items[at]!);
      return (tuple) => (tuple as unknown[]).with(at, change((tuple as unknown[])[at]));
    }

    // A change of a field applies to each member of a union that has the field.
    const members = part.kind === "union" ? part.members : [part];
    const member = members[random.below(members.length)]!;
    const replacement = draw(member);
    const isReplaced = part.kind === "union" && random.below(2) === 0;
    if (member.kind !== "struct" || member.fields.length === 0 || isReplaced)
      return () => replacement;

    const field = member.fields[random.below(member.fields.length)]!;
    const change = changeOf(field.shape);
    return (record) =>
      isRecord(record) && field.name in record
        ? { ...record, [field.name]: change(record[field.name]) }
        : replacement;
  };

  const changeOfItems = (item: Shape): ((items: unknown) => readonly unknown[]) => {
    const change = changeOf(item);
    const added = draw(item);
    const changes: readonly ((items: unknown[], at: number) => readonly unknown[])[] = [
      (items) => [...items, ...items.map(change)],
      (items) => [...items, ...items.map(change)],
      (items, at) => [...items, change(items[at])],
      (items, at) => items.with(at, change(items[at])),
      (items, at) => items.toSpliced(at, 1),
      (items, at) => items.toSpliced(at, 0, added),
    ];
    const chosen = changes[random.below(changes.length)]!;
    return (given) => {
      const items = given as unknown[];
      if (items.length === 0) return [added];
      return items.length < MAX_ITEMS ? chosen(items, random.below(items.length)) : items;
    };
  };

  return range(1 + random.below(MAX_CHANGES)).reduce((last) => changeOf(shape)(last), value);
};
