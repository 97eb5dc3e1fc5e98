/** Compiles a schema to a function that validates and encodes a value in a single pass. */
import { range } from "../../base/collections.ts";
import { UsageError } from "../../base/errors.ts";
import { Output, widthOf } from "./bytes.ts";
import { accepts } from "./explain.ts";
import { bareShapes, chooserOf, classesOfValues, isScalar } from "./members.ts";
import { type Field, isPlainObject, type Shape } from "./shape.ts";

/**
 * Compiles an encoder. It returns false, leaving garbage output, for a value that violates the
 * schema.
 * @param ofField makes the encoders of the outermost record's fields.
 */
export const encoderOf = (
  shape: Shape,
  nodes: readonly string[],
  ofField = (field: Field): Write => encoderOf(field.shape, nodes),
): Write => {
  const encoder = (inner: Shape): Write => encoderOf(inner, nodes);
  switch (shape.kind) {
    case "literal":
      return oneOf(shape.values);
    case "node":
      return oneOf(nodes);
    case "int": {
      const { min, max, scale } = shape;
      if (scale === undefined) return whole(min, max);
      const write = whole(min * scale, max * scale);
      return (value, out) => typeof value === "number" && write(value * scale, out);
    }
    case "string":
      return (value, out) => {
        if (typeof value !== "string") return false;
        out.text(value);
        return true;
      };
    case "struct":
      return struct(shape.fields, shape.fields.map(ofField));
    case "tuple":
      return tuple(shape.items.map(encoder));
    case "list":
      return list(encoder(shape.item), shape.min, shape.max);
    case "set": {
      const write = inOrder(encoder(shape.item));
      return (value, out) => value instanceof Set && write(value, value.size, out) >= 0;
    }
    case "map":
      return shape.record
        ? record(encoder(shape.key), encoder(shape.value))
        : map(shape, encoder(shape.key), encoder(shape.value));
    case "union":
      refuseAmbiguity(shape.members, nodes);
      return union(
        shape.members,
        shape.members.map((member) => encoderOf(member, nodes, ofField)),
      );
    case "refined": {
      const write = encoderOf(shape.of, nodes, ofField);
      return (value, out) => write(value, out) && shape.holds(value);
    }
  }
};

const oneOf = (values: readonly unknown[]): Write => {
  const [only] = values;
  if (values.length === 1) return (value) => value === only;
  const width = widthOf(values.length);
  const indices = new Map(values.map((value, index) => [value, index]));
  return (value, out) => {
    const index = indices.get(value);
    if (index === undefined) return false;
    out.number(index, width);
    return true;
  };
};

const whole = (min: number, max: number): Write => {
  const width = widthOf(max - min + 1);
  if (!Number.isSafeInteger(max - min)) return wide(min, max);
  return (value, out) => {
    if (typeof value !== "number" || !Number.isInteger(value)) return false;
    if (value < min || value > max) return false;
    if (width > 0) out.number(value - min, width);
    return true;
  };
};

/**
 * Encodes integers in a range wider than 2^53 as high and low halves, since `value - min` would
 * lose precision.
 */
const wide =
  (min: number, max: number): Write =>
  (value, out) => {
    if (typeof value !== "number" || !Number.isInteger(value)) return false;
    if (value < min || value > max) return false;
    out.number(Math.floor(value / 2 ** 32) + 2 ** 21, 3);
    out.number(value >>> 0, 4);
    return true;
  };

const struct = (fields: readonly Field[], encoders: readonly Write[]): Write => {
  const names = fields.map(({ name }) => name);
  const optional = fields.map((field) => field.optional);
  return (value, out) => {
    if (!isPlainObject(value)) return false;
    let known = 0;
    for (let i = 0; i < names.length; i++) {
      const item = value[names[i]!];
      if (optional[i]!) {
        out.byte(item === undefined ? 0 : 1);
        if (item === undefined) {
          if (Object.hasOwn(value, names[i]!)) known++;
          continue;
        }
      }
      if (!encoders[i]!(item, out)) return false;
      known++;
    }
    return Object.keys(value).length === known;
  };
};

const tuple =
  (encoders: readonly Write[]): Write =>
  (value, out) =>
    Array.isArray(value) &&
    value.length === encoders.length &&
    encoders.every((encode, index) => encode(value[index], out));

const list =
  (encode: Write, min: number, max: number): Write =>
  (value, out) => {
    if (!Array.isArray(value) || value.length < min || value.length > max) return false;
    out.length(value.length);
    for (let i = 0; i < value.length; i++) if (!encode(value[i], out)) return false;
    return true;
  };

const record = (key: Write, item: Write): Write => {
  const write = inOrder(entry(key, item));
  return (value, out) => {
    if (!isPlainObject(value)) return false;
    const entries = Object.entries(value);
    return write(entries, entries.length, out) >= 0;
  };
};

const map = (shape: Shape & { kind: "map" }, key: Write, item: Write): Write => {
  const write = inOrder(entry(key, item));
  if (classesOfValues(shape.key).every(isScalar))
    return (value, out) => value instanceof Map && write(value, value.size, out) >= 0;
  // A `Map` compares keys by reference, so it can hold two equal objects. Reject such a map.
  const writeKeys = inOrder(key);
  const scratch = new Output();
  return (value, out) => {
    scratch.at = 0;
    return (
      value instanceof Map &&
      writeKeys(value.keys(), value.size, scratch) === value.size &&
      write(value, value.size, out) >= 0
    );
  };
};

const entry =
  (key: Write, item: Write): Write =>
  (pair, out) =>
    Array.isArray(pair) && key(pair[0], out) && item(pair[1], out);

const union = (members: readonly Shape[], encoders: readonly Write[]): Write => {
  const width = widthOf(members.length);
  const choose = chooserOf(members, accepts);
  return (value, out) => {
    const index = choose(value);
    if (index === -1) return false;
    out.number(index, width);
    return encoders[index]!(value, out);
  };
};

/**
 * @throws UsageError if a node id equals a literal in the same union, which would make permuting
 * node ids ambiguous.
 */
const refuseAmbiguity = (members: readonly Shape[], nodes: readonly string[]): void => {
  const scalars = members.flatMap(bareShapes);
  if (!scalars.some(({ kind }) => kind === "node")) return;
  const literals = new Set(scalars.flatMap((one) => (one.kind === "literal" ? one.values : [])));
  const both = nodes.find((node) => literals.has(node));
  if (both !== undefined)
    throw new UsageError(
      `the node ${both} has the same name as a literal in a union with node ids`,
    );
};

// Encodes set members and map entries sorted by their bytes, without duplicates.

export type Write = (value: unknown, out: Output) => boolean;
/** Encodes a collection. Returns the number of distinct items, or -1 if one is invalid. */
type WriteAll = (items: Iterable<unknown>, size: number, out: Output) => number;

/**
 * Compiles the encoder of a set or map. Its scratch array is shared between calls, which is safe
 * since schemas are not recursive.
 */
const inOrder = (write: Write): WriteAll => {
  const starts: number[] = [0];
  return (items, size, out) => {
    const head = out.at;
    out.length(size);
    let count = 0;
    let rising = true;
    for (const item of items) {
      starts[count] = out.at;
      if (!write(item, out)) return -1;
      rising &&= count === 0 || precedes(out, starts[count - 1]!, starts[count]!);
      count++;
    }
    starts[count] = out.at;
    return rising ? count : arrange(out, head, starts, count);
  };
};

/**
 * Whether the encoded item in the byte range `first..second` sorts before the last item written,
 * which starts at `second`.
 */
const precedes = ({ bytes, at }: Output, first: number, second: number): boolean =>
  compareRanges(bytes, first, second, second, at) < 0;

/** Compares two encoded items. Lengths can be ignored, since the encoding is prefix-free. */
const compareRanges = (
  bytes: Uint8Array,
  a: number,
  endOfA: number,
  b: number,
  endOfB: number,
): number => {
  for (; a < endOfA && b < endOfB; a++, b++) {
    const difference = bytes[a]! - bytes[b]!;
    if (difference !== 0) return difference;
  }
  return 0;
};

const arrange = (out: Output, head: number, starts: readonly number[], count: number): number => {
  const bytes = out.bytes.slice(0, out.at);
  const order =
    count <= MAX_INSERTION_SORT ? inserted(bytes, starts, count) : sorted(bytes, starts, count);
  const kept = order.filter(
    (item, i) => i === 0 || compareItems(bytes, starts, order[i - 1]!, item) !== 0,
  );
  out.at = head;
  out.length(kept.length);
  for (const item of kept)
    for (let at = starts[item]!; at < starts[item + 1]!; at++) out.byte(bytes[at]!);
  return kept.length;
};

const compareItems = (bytes: Uint8Array, starts: readonly number[], i: number, j: number): number =>
  compareRanges(bytes, starts[i]!, starts[i + 1]!, starts[j]!, starts[j + 1]!);

const MAX_INSERTION_SORT = 64;

/** Insertion sort: most sets are small, and sorted except for the member added last. */
const inserted = (bytes: Uint8Array, starts: readonly number[], count: number): number[] => {
  const order = [0];
  for (let item = 1; item < count; item++) {
    let place = item;
    for (; place > 0 && compareItems(bytes, starts, order[place - 1]!, item) > 0; place--)
      order[place] = order[place - 1]!;
    order[place] = item;
  }
  return order;
};

const sorted = (bytes: Uint8Array, starts: readonly number[], count: number): number[] =>
  range(count).toSorted((i, j) => compareItems(bytes, starts, i, j));
