/** Proposes simpler variants of a value, for shrinking the messages of traitors. */
import { multisetOf } from "../../../models/language/counted-votes.ts";
import { contentsIn } from "../../model/byzantine/signatures.ts";
import { accepts } from "../../model/schema/explain.ts";
import { chooserOf } from "../../model/schema/members.ts";
import { isSignedShape, type Shape } from "../../model/schema/shape.ts";

/**
 * Lists the values that differ from `value` in one part, which is missing, null, smaller or an
 * earlier literal. A variant may be outside the schema, and need not be forgeable.
 */
export const simplerValuesOf = (shape: Shape, value: unknown): readonly unknown[] => {
  switch (shape.kind) {
    case "literal":
      return shape.values.slice(0, shape.values.indexOf(value as never));
    case "int": {
      const least = Math.min(shape.max, Math.max(shape.min, 0));
      const number = value as number;
      const between = [least, least + Math.trunc((number - least) / 2), number - 1];
      return [...new Set(between)].filter((other) => other >= least && other < number);
    }
    case "struct":
      return shape.fields.flatMap(({ name, shape: part, optional }) => {
        const { [name]: field, ...rest } = value as Record<string, unknown>;
        if (field === undefined) return [];
        const variants = simplerValuesOf(part, field).map((other) => ({ ...rest, [name]: other }));
        return optional ? [rest, ...variants] : variants;
      });
    case "tuple": {
      const items = value as readonly unknown[];
      return shape.items.flatMap((part, at) =>
        simplerValuesOf(part, items[at]).map((other) => items.with(at, other)),
      );
    }
    case "list":
      return simplerListsOf(shape.item, value as readonly unknown[]);
    case "set": {
      if (!isSignedShape(shape))
        return simplerListsOf(shape.item, [...(value as Set<unknown>)]).map((all) => new Set(all));
      const lists = simplerListsOf(shape.item, contentsIn(value)) as readonly object[][];
      return lists.map((votes) => (shape.counts === "kept" ? multisetOf(votes) : new Set(votes)));
    }
    case "map": {
      const entries = shape.record ? Object.entries(value as object) : [...(value as Set<unknown>)];
      const entry: Shape = { kind: "tuple", items: [shape.key, shape.value] };
      const lists = simplerListsOf(entry, entries) as readonly [string, unknown][][];
      return lists.map((pairs) => (shape.record ? Object.fromEntries(pairs) : new Map(pairs)));
    }
    case "union": {
      const member = shape.members[chooserOf(shape.members, accepts)(value)]!;
      const nothing = value !== null && accepts(shape, null) ? [null] : [];
      return [...nothing, ...simplerValuesOf(member, value)];
    }
    case "refined":
      return simplerValuesOf(shape.of, value);
    case "node":
    case "string":
      return [];
  }
};

const simplerListsOf = (item: Shape, items: readonly unknown[]): readonly unknown[][] => [
  ...items.map((_, at) => items.toSpliced(at, 1)),
  ...items.flatMap((value, at) => simplerValuesOf(item, value).map((it) => items.with(at, it))),
];
