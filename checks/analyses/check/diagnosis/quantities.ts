/**
 * Splits a value into a *skeleton* and *quantities*. The skeleton has the parts whose schema allows
 * few values, such as a phase. The quantities are the numbers and sizes that could grow far, such
 * as an `S.Int` or the length of an `S.Array`. For example, `{ phase: "idle", calls: 7 }` has the
 * skeleton `{phase:"idle",calls:_}`, and the quantity `calls` of 7.
 */
import { isRecord } from "../../../base/values.ts";
import { print } from "../../../model/schema/print.ts";
import { partsOf, type Shape, shapesIn } from "../../../model/schema/shape.ts";
import type { GrowingPart } from "../../../results/diagnosis-report.ts";
import { visibleEntries } from "../../../results/hidden-fields.ts";

/** Growth counts only if it lasts for this many iterations. A schema with less room rules it out. */
export const MIN_ITERATIONS = 100;

/** A step from a value to its parts: to one field, or to all members of a collection. */
export type Segment = { readonly isOptional: boolean } & (
  | { readonly field: string }
  | { readonly each: "list" | "set" | "map" | "record" }
);

/** A number or size within a value. */
export interface ValueQuantity {
  readonly kind: GrowingPart["kind"];
  readonly path: readonly Segment[];
  /** The absolute value or the size. If the path leads to several parts, it is their sum. */
  readonly amount: number;
  /** The largest amount that the schema allows; `Infinity` if it sets none. */
  readonly max: number;
  /** How the amount is read from the part. */
  readonly reading: "value" | "negated" | "length" | "size" | "keys";
  /** Whether the part may be null or absent. */
  readonly isOptional: boolean;
  /** Whether the part has the schema `StoreVersion`. */
  readonly isVersion?: boolean;
}

export interface Survey {
  readonly skeleton: string;
  /** The quantities by their path, such as `.log` or `.next[]`. */
  readonly quantities: ReadonlyMap<string, ValueQuantity>;
}

export const surveyOf = (value: unknown, shape: Shape): Survey => {
  const quantities = new Map<string, ValueQuantity>();
  const skeleton = visit(value, [shape], { path: [], key: "", isOptional: false, quantities });
  return { skeleton, quantities };
};

interface Place {
  readonly path: readonly Segment[];
  readonly key: string;
  readonly isOptional: boolean;
  readonly quantities: Map<string, ValueQuantity>;
}

const ERASED = "_";

/**
 * Records the quantities of a value, and returns its skeleton.
 * @param declared the schemas that the value may have; several within a union.
 */
const visit = (value: unknown, declared: readonly Shape[], outer: Place): string => {
  if (!declared.some(isRoomy)) return print(value);

  const shapes = declared.flatMap(alternativesOf);
  const place = { ...outer, isOptional: outer.isOptional || shapes.length > 1 };
  if (typeof value === "number") return visitNumber(value, shapes, place);
  if (typeof value === "string" && shapes.some(({ kind }) => kind === "string"))
    return record(place, { kind: "text", amount: value.length, max: Infinity, reading: "length" });
  if (Array.isArray(value)) return visitArray(value, shapes, place);
  if (value instanceof Set) return visitSet(value, shapes, place);
  if (value instanceof Map) return visitMap([...value], shapes, place, "map");
  if (!isRecord(value)) return print(value);
  return shapes.some(({ kind }) => kind === "struct")
    ? visitStruct(value, shapes, place)
    : visitMap(Object.entries(value), shapes, place, "record");
};

const alternativesOf = (shape: Shape): readonly Shape[] =>
  shape.kind === "union" || shape.kind === "refined"
    ? partsOf(shape).flatMap(alternativesOf)
    : [shape];

const roomyShapes = new WeakMap<Shape, boolean>();

/** Whether some part of a schema has room for lasting growth. Countdowns only run down. */
const isRoomy = (shape: Shape): boolean => {
  const isKnownRoomy =
    roomyShapes.get(shape) ??
    shapesIn(shape).some((part) => {
      if (part.kind === "int")
        return part.max - part.min > MIN_ITERATIONS && part.countdown !== true;
      return part.kind === "string" || (part.kind === "list" && part.max > MIN_ITERATIONS);
    });
  roomyShapes.set(shape, isKnownRoomy);
  return isKnownRoomy;
};

const maxOf = (bounds: readonly number[]): number => {
  const max = Math.max(...bounds);
  return max >= Number.MAX_SAFE_INTEGER ? Infinity : max;
};

const record = (
  { path, key, isOptional, quantities }: Place,
  found: Omit<ValueQuantity, "path" | "isOptional">,
): string => {
  const amount = found.amount + (quantities.get(key)?.amount ?? 0);
  quantities.set(key, { ...found, path, isOptional, amount });
  return ERASED;
};

const intoField = (place: Place, field: string, isOptional: boolean): Place => ({
  ...place,
  path: [...place.path, { field, isOptional: place.isOptional }],
  key: `${place.key}.${field}`,
  isOptional,
});

const intoEach = (place: Place, each: "list" | "set" | "map" | "record"): Place => ({
  ...place,
  path: [...place.path, { each, isOptional: place.isOptional }],
  key: `${place.key}[]`,
  isOptional: false,
});

const visitNumber = (value: number, shapes: readonly Shape[], place: Place): string => {
  const ints = shapes.filter((shape) => shape.kind === "int").filter(isRoomy);
  if (ints.length === 0) return print(value);

  const isNegative = value < 0;
  const max = maxOf(ints.map((int) => (isNegative ? -int.min : int.max)));
  const reading = isNegative ? "negated" : "value";
  const isVersion = !isNegative && ints.every(({ version }) => version === true);
  return record(place, { kind: "counter", amount: Math.abs(value), max, reading, isVersion });
};

const visitStruct = (value: object, shapes: readonly Shape[], place: Place): string => {
  const fields = shapes.flatMap((shape) => (shape.kind === "struct" ? shape.fields : []));
  const parts = visibleEntries(value).map(([name, part]) => {
    const declared = fields.filter((field) => field.name === name);
    const isOptional = declared.some(({ optional }) => optional);
    const partShapes = declared.map(({ shape }) => shape);
    return `${name}:${visit(part, partShapes, intoField(place, name, isOptional))}`;
  });
  return `{${parts.join()}}`;
};

const visitArray = (items: readonly unknown[], shapes: readonly Shape[], place: Place): string => {
  const lists = shapes.filter((shape) => shape.kind === "list");
  if (lists.length === 0) {
    const tuples = shapes.filter((shape) => shape.kind === "tuple");
    const shapesAt = (at: number) => tuples.flatMap((tuple) => tuple.items[at] ?? []);
    const parts = items.map((item, at) =>
      visit(item, shapesAt(at), intoField(place, String(at), false)),
    );
    return `[${parts.join()}]`;
  }

  const itemShapes = lists.map(({ item }) => item);
  const inner = intoEach(place, "list");
  const parts = items.map((item) => visit(item, itemShapes, inner));
  const max = maxOf(lists.map((list) => list.max));
  if (max <= MIN_ITERATIONS) return `[${parts.join()}]`;
  return record(place, { kind: "list", amount: items.length, max, reading: "length" });
};

const visitSet = (set: ReadonlySet<unknown>, shapes: readonly Shape[], place: Place): string => {
  const itemShapes = shapes.flatMap((shape) => (shape.kind === "set" ? [shape.item] : []));
  if (!itemShapes.some(isRoomy)) return print(set);

  const inner = intoEach(place, "set");
  for (const item of set) visit(item, itemShapes, inner);
  return record(place, { kind: "set", amount: set.size, max: Infinity, reading: "size" });
};

const visitMap = (
  entries: readonly (readonly [unknown, unknown])[],
  shapes: readonly Shape[],
  place: Place,
  each: "map" | "record",
): string => {
  const maps = shapes.filter((shape) => shape.kind === "map");
  const valueShapes = maps.map(({ value }) => value);
  const inner = intoEach(place, each);
  const parts = entries.map(([key, value]) => `${print(key)}:${visit(value, valueShapes, inner)}`);
  if (!maps.some(({ key }) => isRoomy(key))) return `{${parts.join()}}`;

  const reading = each === "map" ? "size" : "keys";
  return record(place, { kind: "map", amount: entries.length, max: Infinity, reading });
};
