/** Describes a value without naming nodes, so that the description survives their renaming. */
import { accepts } from "./explain.ts";
import { chooserOf, type Choose } from "./members.ts";
import { mix } from "../../base/memory/hash.ts";
import type { Shape } from "./shape.ts";

export interface ValueOutline {
  /** A hash of the value, in which each node id counts only as its colour. */
  readonly hash: number;
  /** Each occurrence of a node id, with a hash of where in the value it occurs. */
  readonly mentions: readonly { readonly id: string; readonly place: number }[];
  /** The pairs of mentions, by index, that occur in one member of a set or one entry of a map. */
  readonly pairs: readonly (readonly [number, number])[];
}

const CHOOSERS = new WeakMap<Shape, Choose>();

/** @param value must match the schema. */
export const valueOutlineOf = (
  shape: Shape,
  value: unknown,
  colourOf: (id: string) => number,
): ValueOutline => {
  const mentions: { readonly id: string; place: number }[] = [];
  const pairs: [number, number][] = [];

  const hashOf = (shape: Shape, value: unknown): number => {
    if (value === undefined) return 0;
    switch (shape.kind) {
      case "node":
        mentions.push({ id: value as string, place: 0 });
        return colourOf(value as string);
      case "struct":
        return shape.fields.reduce(
          (hash, field, at) =>
            mix(hash, part(at, field.shape, (value as Record<string, unknown>)[field.name])),
          1,
        );
      case "tuple":
      case "list":
        return (value as readonly unknown[]).reduce<number>((hash, item, at) => {
          const of = shape.kind === "list" ? shape.item : shape.items[at]!;
          return mix(hash, part(at, of, item));
        }, 2);
      case "set":
        return unordered(value as Set<unknown>, (item) => hashOf(shape.item, item));
      case "map":
        return unordered(
          shape.record ? Object.entries(value as object) : (value as Map<unknown, unknown>),
          ([key, item]) => mix(part(0, shape.key, key), part(1, shape.value, item)),
        );
      case "union": {
        if (!CHOOSERS.has(shape)) CHOOSERS.set(shape, chooserOf(shape.members, accepts));
        const at = CHOOSERS.get(shape)!(value);
        return mix(at, part(at, shape.members[at]!, value));
      }
      case "refined":
        return hashOf(shape.of, value);
      case "literal":
      case "int":
      case "string":
        return typeof value === "number" ? mix(3, value) : hashText(JSON.stringify(value));
    }
  };

  /** Hashes the part at a fixed position of a value. */
  const part = (position: number, shape: Shape, value: unknown): number => {
    const first = mentions.length;
    const hash = hashOf(shape, value);
    locate(first, position);
    return hash;
  };

  /** Hashes members whose order depends on the nodes' names. Their hashes serve as positions. */
  const unordered = <T>(members: Iterable<T>, hashOfMember: (member: T) => number): number => {
    let sum = 4;
    for (const member of members) {
      const first = mentions.length;
      const hash = hashOfMember(member);
      locate(first, hash);
      for (let one = first; one < mentions.length; one++)
        for (let other = first; other < one; other++) pairs.push([one, other]);
      sum = (sum + mix(5, hash)) | 0;
    }
    return sum;
  };

  const locate = (first: number, position: number): void => {
    for (let at = first; at < mentions.length; at++)
      mentions[at]!.place = mix(mentions[at]!.place, position);
  };

  return { hash: hashOf(shape, value), mentions, pairs };
};

const hashText = (text: string): number => {
  let hash = 6;
  for (let at = 0; at < text.length; at++) hash = mix(hash, text.charCodeAt(at));
  return hash;
};
