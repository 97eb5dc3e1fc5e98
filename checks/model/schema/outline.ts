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

/** @param value must match the schema. */
export const valueOutlineOf = (
  shape: Shape,
  value: unknown,
  colourOf: (id: string) => number,
): ValueOutline => {
  const outliner = new Outliner(colourOf);
  const hash = outliner.hashOf(shape, value);
  return { hash, mentions: outliner.mentions, pairs: outliner.pairs };
};

const CHOOSERS = new WeakMap<Shape, Choose>();

class Outliner {
  readonly mentions: { readonly id: string; place: number }[] = [];
  readonly pairs: [number, number][] = [];
  readonly #colourOf: (id: string) => number;

  constructor(colourOf: (id: string) => number) {
    this.#colourOf = colourOf;
  }

  hashOf(shape: Shape, value: unknown): number {
    if (value === undefined) return 0;
    switch (shape.kind) {
      case "node":
        this.mentions.push({ id: value as string, place: 0 });
        return this.#colourOf(value as string);
      case "struct":
        return shape.fields.reduce(
          (hash, field, at) =>
            mix(hash, this.#part(at, field.shape, (value as Record<string, unknown>)[field.name])),
          1,
        );
      case "tuple":
      case "list":
        return (value as readonly unknown[]).reduce<number>((hash, item, at) => {
          const of = shape.kind === "list" ? shape.item : shape.items[at]!;
          return mix(hash, this.#part(at, of, item));
        }, 2);
      case "set":
        return this.#unordered(value as Set<unknown>, (item) => this.hashOf(shape.item, item));
      case "map":
        return this.#unordered(
          shape.record ? Object.entries(value as object) : (value as Map<unknown, unknown>),
          ([key, item]) => mix(this.#part(0, shape.key, key), this.#part(1, shape.value, item)),
        );
      case "union": {
        if (!CHOOSERS.has(shape)) CHOOSERS.set(shape, chooserOf(shape.members, accepts));
        const at = CHOOSERS.get(shape)!(value);
        return mix(at, this.#part(at, shape.members[at]!, value));
      }
      case "refined":
        return this.hashOf(shape.of, value);
      case "literal":
      case "int":
      case "string":
        return typeof value === "number" ? mix(3, value) : hashText(JSON.stringify(value));
    }
  }

  /** Hashes the part at a fixed position of a value. */
  #part(position: number, shape: Shape, value: unknown): number {
    const first = this.mentions.length;
    const hash = this.hashOf(shape, value);
    this.#locate(first, position);
    return hash;
  }

  /** Hashes members whose order depends on the nodes' names. Their hashes serve as positions. */
  #unordered<T>(members: Iterable<T>, hashOf: (member: T) => number): number {
    let sum = 4;
    for (const member of members) {
      const first = this.mentions.length;
      const hash = hashOf(member);
      this.#locate(first, hash);
      for (let one = first; one < this.mentions.length; one++)
        for (let other = first; other < one; other++) this.pairs.push([one, other]);
      sum = (sum + mix(5, hash)) | 0;
    }
    return sum;
  }

  #locate(first: number, position: number): void {
    for (let at = first; at < this.mentions.length; at++)
      this.mentions[at]!.place = mix(this.mentions[at]!.place, position);
  }
}

const hashText = (text: string): number => {
  let hash = 6;
  for (let at = 0; at < text.length; at++) hash = mix(hash, text.charCodeAt(at));
  return hash;
};
