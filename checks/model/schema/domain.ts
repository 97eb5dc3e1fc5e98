/** Enumerates all values of a finite schema, in the order of their canonical encodings. */
import { range } from "../../base/collections.ts";
import { combinations, subsetsOf } from "../../base/combinatorics.ts";
import { catchError, UsageError } from "../../base/errors.ts";
import { signedFieldsOf } from "./counted-certificates.ts";
import { accepts } from "./explain.ts";
import { chooserOf } from "./members.ts";
import {
  type Field,
  isSignedShape,
  partsOf,
  type Shape,
  shapesIn,
  type SignedShape,
} from "./shape.ts";
import { fieldPath, itemPath } from "./wording.ts";

const MAX_VALUES = 1_000_000;

export const HOW_TO_BOUND = "bound it with literals, int(min, max) or list(item, max)";

/** Thrown when a schema's domain is infinite or too large to enumerate. */
export class NotFinite extends UsageError {
  readonly path: string;
  constructor(path: string, what: string) {
    super(`${path === "" ? "the value" : path} has ${what}`);
    this.path = path;
  }
}

/**
 * Enumerates all values of a schema.
 * @param peers the node ids allowed in a `Peer` field. Default: all nodes, for when the receiver is
 * unknown.
 * @param sign restricts which signed values are enumerated. By default any node may have signed.
 * @throws NotFinite if the domain is infinite or has more than a million values.
 */
export const domainOf = (
  shape: Shape,
  nodes: readonly string[],
  peers: readonly string[] = nodes,
  sign?: Sign,
): readonly unknown[] => valuesOf(shape, { nodes, peers, sign }, "");

/**
 * Enumerates all payloads of a timer, request or multi-node step.
 * @throws UsageError that names the rule, if the domain is not finite.
 */
export const payloadsOf = (
  rule: string,
  ...args: Parameters<typeof domainOf>
): readonly object[] => {
  const all = catchError(NotFinite, () => domainOf(...args));
  if (!(all instanceof NotFinite)) return all as readonly object[];
  throw new UsageError(`${rule}: every value is tried, and ${all.message}; ${HOW_TO_BOUND}`);
};

/**
 * Returns the values of a signed schema that can be produced without forging a signature.
 * @param contents enumerates the values that could be signed, without their signatures.
 */
export type Sign = (shape: SignedShape, contents: () => readonly object[]) => readonly unknown[];

interface DomainContext {
  readonly nodes: readonly string[];
  readonly peers: readonly string[];
  readonly sign: Sign | undefined;
}

const valuesOf = (shape: Shape, context: DomainContext, path: string): readonly unknown[] => {
  const enumerate = (inner: Shape, at: string): readonly unknown[] => valuesOf(inner, context, at);
  switch (shape.kind) {
    case "literal":
      return shape.values;
    case "node":
      return shape.peer === true ? context.peers : context.nodes;
    case "int":
      return wholeNumbers(shape.min, shape.max, path);
    case "string":
      throw new NotFinite(path, "infinitely many values: it is any string");
    case "struct": {
      if (!isSignedShape(shape) || context.sign === undefined)
        return structs(shape.fields, path, enumerate);
      return context.sign(shape, () => structs(signedFieldsOf(shape), path, enumerate));
    }
    case "tuple":
      return products(
        shape.items.map((item, i) => enumerate(item, itemPath(path, i))),
        path,
      );
    case "list":
      return lists(shape, enumerate(shape.item, itemPath(path, "")), path);
    case "set": {
      const inner = itemPath(path, "");
      if (isSignedShape(shape) && context.sign !== undefined)
        return context.sign(shape, () => structs(signedFieldsOf(shape.item), inner, enumerate));
      const all = enumerate(shape.item, inner);
      refuseTooMany(2 ** all.length, path);
      return subsetsOf(all).map((chosen) => new Set(chosen));
    }
    case "map":
      return maps(shape, path, enumerate);
    case "union": {
      // A value that fits two union members is listed once, under the member that encodes it.
      const choose = chooserOf(shape.members, accepts);
      const all = shape.members.flatMap((member, index) =>
        enumerate(member, path).filter((value) => choose(value) === index),
      );
      refuseTooMany(all.length, path);
      return all;
    }
    case "refined":
      return enumerate(shape.of, path).filter((value) => shape.holds(value));
  }
};

type Enumerate = (shape: Shape, path: string) => readonly unknown[];

/** Rejects an oversized domain before its values are built, so that it cannot exhaust memory. */
const refuseTooMany = (count: number, path: string): void => {
  if (count > MAX_VALUES) throw new NotFinite(path, "more than 1,000,000 values");
};

const wholeNumbers = (min: number, max: number, path: string): readonly number[] => {
  if (min <= Number.MIN_SAFE_INTEGER || max >= Number.MAX_SAFE_INTEGER)
    throw new NotFinite(path, "infinitely many values: it is any whole number");
  refuseTooMany(max - min + 1, path);
  return range(max - min + 1).map((index) => min + index);
};

/** The Cartesian product in lexicographic order: the last factor varies fastest. */
export const products = <T>(
  factors: readonly (readonly T[])[],
  path: string,
): readonly (readonly T[])[] => {
  const count = factors.reduce((product, factor) => product * factor.length, 1);
  refuseTooMany(count, path);
  return [...combinations(factors)];
};

const structs = (
  fields: readonly Field[],
  path: string,
  enumerate: Enumerate,
): readonly object[] => {
  // Values are listed in the order of their encodings, and an absent field (0) sorts first.
  const factors = fields.map(({ name, shape, optional }) => {
    const values = enumerate(shape, fieldPath(path, name));
    return optional ? [undefined, ...values] : values;
  });
  return products(factors, path).map((items) =>
    Object.fromEntries(
      fields.flatMap(({ name }, index) =>
        items[index] === undefined ? [] : [[name, items[index]]],
      ),
    ),
  );
};

const lists = (
  { min, max }: Shape & { kind: "list" },
  items: readonly unknown[],
  path: string,
): readonly unknown[] => {
  if (max >= Number.MAX_SAFE_INTEGER)
    throw new NotFinite(path, "infinitely many values: it is a list of any length");
  const all: unknown[] = [];
  for (let length = min; length <= max; length++) {
    refuseTooMany(all.length + items.length ** length, path);
    const factors = Array.from({ length }, () => items);
    for (const list of products(factors, path)) all.push(list);
  }
  return all;
};

type Pair = readonly [key: unknown, item: unknown];

const maps = (
  shape: Shape & { kind: "map" },
  path: string,
  enumerate: Enumerate,
): readonly unknown[] => {
  const keys = enumerate(shape.key, itemPath(path, "key"));
  const values = enumerate(shape.value, itemPath(path, ""));
  refuseTooMany((values.length + 1) ** keys.length, path);
  const all = range(keys.length + 1).flatMap((size) => mapsOf(size, keys, values));
  return all.map((pairs) =>
    shape.record
      ? Object.fromEntries(pairs.map(([key, item]) => [String(key), item]))
      : new Map(pairs),
  );
};

/** Enumerates all maps of one size, in encoding order: by first key, its value, second key, ... */
const mapsOf = (
  size: number,
  keys: readonly unknown[],
  values: readonly unknown[],
): readonly (readonly Pair[])[] => {
  if (size === 0) return [[]];
  return keys.flatMap((key, index) => {
    const rests = mapsOf(size - 1, keys.slice(index + 1), values);
    return values.flatMap((item) => rests.map((rest) => [[key, item] as const, ...rest]));
  });
};

/** Lists the fields of a state that contain a string, or a number or a list without a bound. */
export const unboundedFieldsOf = (state: Shape): readonly string[] =>
  state.kind === "struct"
    ? state.fields.filter(({ shape }) => isUnbounded(shape)).map(({ name }) => name)
    : partsOf(state).flatMap(unboundedFieldsOf);

const isUnbounded = (shape: Shape): boolean =>
  shapesIn(shape).some(
    (part) =>
      part.kind === "string" ||
      ((part.kind === "int" || part.kind === "list") &&
        (part.min <= Number.MIN_SAFE_INTEGER || part.max >= Number.MAX_SAFE_INTEGER)),
  );
