/**
 * Generates random values of a schema, whether or not any run reaches them. They are used to probe
 * whether a property's predicate can be false at all.
 */
import { range } from "../../base/collections.ts";
import type { Random } from "../../base/random.ts";
import type { Shape } from "./shape.ts";

/** A random collection has at most this many items more than its schema's minimum. */
const MAX_ITEMS = 3;
/**
 * Most random integers are drawn from `low` to `low + SMALL_RANGE`, where `low` is the schema's
 * minimum but at least -1. The narrow range makes it likely that two fields are equal.
 */
const SMALL_RANGE = 3;
/** The magnitude to which larger or infinite bounds are clamped when an integer is drawn. */
const MAX_MAGNITUDE = 2 ** 20;
/** With a dictionary, the most items of a collection. */
const MAX_LARGE_ITEMS = 128;
const COLLECTIONS: ReadonlySet<Shape["kind"]> = new Set(["list", "set", "map"]);

/** Supplies the strings and integers of random values, so that a caller can favour those it needs. */
export interface Dictionary {
  readonly string: () => string;
  readonly integer: () => number;
}

/**
 * Returns a random value of a schema. It may fail the predicate of a refined schema.
 * @param ids the names of all nodes.
 * @param dictionary supplies further strings and integers. With it, a collection may be large too.
 * @param mayBeLarge is false inside a large collection, so that sizes do not multiply.
 */
export const randomValueOf = (
  shape: Shape,
  ids: readonly string[],
  random: Random,
  dictionary?: Dictionary,
  mayBeLarge = dictionary !== undefined,
): unknown => {
  const pick = <T>(items: readonly T[]): T => items[random.below(items.length)]!;
  const isLarge = mayBeLarge && COLLECTIONS.has(shape.kind) && random.below(3) === 0;
  const draw = (part: Shape): unknown =>
    randomValueOf(part, ids, random, dictionary, mayBeLarge && !isLarge);
  const drawIndices = (min = 0, max = Infinity): readonly number[] => {
    if (!isLarge) return range(min + random.below(Math.min(max - min, MAX_ITEMS) + 1));
    const size = pick([dictionary!.integer(), Math.floor(MAX_LARGE_ITEMS ** random.next())]);
    return range(Math.max(min, Math.min(size, max, MAX_LARGE_ITEMS)));
  };

  switch (shape.kind) {
    case "literal":
      return pick(shape.values);
    case "node":
      return pick(ids);
    case "string":
      return dictionary?.string() ?? pick(["", "a", "b"]);
    case "int": {
      const likely = dictionary && random.below(2) === 0 ? dictionary.integer() : NaN;
      if (Number.isSafeInteger(likely) && likely >= shape.min && likely <= shape.max) return likely;

      const min = Math.max(shape.min, Math.min(-MAX_MAGNITUDE, shape.max));
      const max = Math.min(shape.max, Math.max(MAX_MAGNITUDE, shape.min));
      const small = Math.max(min, -1) + random.below(SMALL_RANGE + 1);
      return Math.min(
        max,
        pick([small, small, small, min + random.below(max - min + 1), max, min]),
      );
    }
    case "struct": {
      const present = shape.fields.filter(({ optional }) => !optional || random.below(2) === 0);
      return Object.fromEntries(present.map((field) => [field.name, draw(field.shape)]));
    }
    case "tuple":
      return shape.items.map(draw);
    case "list":
      return drawIndices(shape.min, shape.max).map(() => draw(shape.item));
    case "set":
      return new Set(drawIndices().map(() => draw(shape.item)));
    case "map": {
      const entries = drawIndices().map(() => [draw(shape.key), draw(shape.value)] as const);
      return shape.record ? Object.fromEntries(entries) : new Map(entries);
    }
    case "union":
      return draw(pick(shape.members));
    case "refined":
      return draw(shape.of);
  }
};
