/**
 * Represents the values of a schema by digits: a digit for each literal, number and node, for the
 * member of a union, for the length of a list, and for each possible member of a set or key of a map.
 * A digit of a part that the value lacks is 0, so that equal values have equal digits.
 */
import { range } from "../../../base/collections.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import { codecOf } from "../../../model/schema/codec.ts";
import { domainOf } from "../../../model/schema/domain.ts";
import type { Shape } from "../../../model/schema/shape.ts";
import { entriesInOrder } from "../guarded/access.ts";
import { ALWAYS, type Bdd } from "../guarded/bdd.ts";
import { positionsOf, whereEqual } from "../guarded/equality.ts";
import type { GuardedRun } from "../guarded/run.ts";
import {
  type GuardedCase,
  type Guarded,
  type GuardedEntry,
  GuardedList,
  GuardedRecord,
  lift,
  NOT_THERE,
  type Rank,
} from "../guarded/values.ts";
import type { Digit, DigitAllocator } from "./digits.ts";
import { forEachCase, mapEntriesOf, membersFitting, type SchemaContext } from "./fits.ts";

export interface DigitEncoding {
  /** The guarded value that the digits encode. */
  readonly value: Guarded;
  /** Reports the digits of a value within the schema, for the inputs that satisfy a guard. */
  write(value: Guarded, guard: Bdd, sink: DigitSink): void;
  decode(read: (digit: Digit) => number): unknown;
}

export interface DigitSink extends SchemaContext {
  put(digit: Digit, index: number, guard: Bdd): void;
  /** Reports the entries of a collection whose votes are forgotten. */
  store?(collection: object, entries: readonly GuardedEntry[], guard: Bdd): void;
}

/**
 * Chooses the encoding of a part of a schema.
 * @param active the guard that the whole value has this part.
 * @param name the name of the field, if the part is one.
 */
export type PartEncoder = (shape: Shape, active: Bdd, name?: string) => DigitEncoding;

/** The most members or keys that get a digit each. */
const MAX_MEMBERS = 512;

/** The number of values of a schema, or an upper bound on it. */
export const domainSizeOf = (shape: Shape, nodes: number): number => {
  const size = (part: Shape): number => domainSizeOf(part, nodes);
  switch (shape.kind) {
    case "literal":
      return shape.values.length;
    case "node":
      return nodes;
    case "int":
      return shape.max - shape.min + 1;
    case "string":
      return Infinity;
    case "struct":
      return shape.fields.reduce(
        (all, field) => all * (size(field.shape) + Number(field.optional)),
        1,
      );
    case "tuple":
      return shape.items.reduce((all, item) => all * size(item), 1);
    case "list":
      return (size(shape.item) + 1) ** shape.max;
    case "set":
      return shape.needed === undefined ? 2 ** size(shape.item) : Infinity;
    case "map":
      return (size(shape.value) + 1) ** size(shape.key);
    case "union":
      return shape.members.reduce((all, member) => all + size(member), 0);
    case "refined":
      return size(shape.of);
  }
};

/** Lists the values of a schema, and gives up if there are more than `most`. */
export const smallDomainOf = (
  shape: Shape,
  ids: readonly string[],
  most: number,
): readonly unknown[] =>
  domainSizeOf(shape, ids.length) <= most ? domainOf(shape, ids) : giveUp("it has too many values");

/** Returns the position of each value of a schema in a set of a state, which is sorted by bytes. */
export const rankerOf = (shape: Shape, ids: readonly string[]): ((real: unknown) => Rank) => {
  const codec = codecOf(shape, ids);
  return (real) => [0, ...codec.encode(real)];
};

export const constantEncoding = (real: unknown): DigitEncoding => ({
  value: lift(real),
  write: () => {},
  decode: () => real,
});

/** Encodes the outermost level of a schema, and leaves its parts to `partOf`. */
export const structuralEncoding = (
  { run, ids }: SchemaContext,
  digits: DigitAllocator,
  shape: Shape,
  active: Bdd,
  partOf: PartEncoder,
): DigitEncoding => {
  const { bdd } = run;
  /** A part that a value may lack, with a digit that is 1 if it has it. */
  const optionalPart = (part: Shape, name?: string) => {
    const presence = digits.allocate(2);
    const isPresent = presence.guards[1]!;
    return { presence, isPresent, inner: partOf(part, bdd.and(active, isPresent), name) };
  };

  switch (shape.kind) {
    case "literal":
    case "node":
    case "int":
    case "string":
      return scalarEncoding(
        run,
        digits,
        smallDomainOf(shape.kind === "node" ? { kind: "node" } : shape, ids, MAX_MEMBERS),
      );
    case "refined":
      return partOf(shape.of, active);
    case "struct":
      return recordEncoding(
        run,
        shape.fields.map(({ name, shape: part, optional }) =>
          optional
            ? { name, ...optionalPart(part, name) }
            : { name, inner: partOf(part, active, name) },
        ),
      );
    case "tuple":
    case "list": {
      const { min, max } =
        shape.kind === "list" ? shape : { min: shape.items.length, max: shape.items.length };
      const length = digits.allocate(max - min + 1);
      const hasItem = (at: number): Bdd => bdd.any(length.guards.slice(Math.max(0, at + 1 - min)));
      const items = range(max).map((at) =>
        partOf(shape.kind === "list" ? shape.item : shape.items[at]!, bdd.and(active, hasItem(at))),
      );
      return {
        value: new GuardedList(
          "array",
          items.map(({ value }, at) => [hasItem(at), { value }]),
        ),
        write: (value, guard, sink) =>
          forEachCase(run, value, guard, (list, is) => {
            if (!(list instanceof GuardedList)) return;
            const counts = bdd.tally(list.entries.map(([has]) => has));
            for (const [count, has] of counts.entries())
              if (count >= min && count <= max) sink.put(length, count - min, bdd.and(is, has));
            for (const [at, item] of positionsOf(
              sink.run,
              entriesInOrder(sink.run, list),
            ).entries())
              items[at]?.write(item, is, sink);
          }),
        decode: (read) => items.slice(0, min + read(length)).map((item) => item.decode(read)),
      };
    }
    case "union": {
      const tag = digits.allocate(shape.members.length);
      const members = shape.members.map((member, at) =>
        partOf(member, bdd.and(active, tag.guards[at]!)),
      );
      return {
        value: run.merge(members.map(({ value }, at) => [tag.guards[at]!, value])),
        write: (value, guard, sink) =>
          forEachCase(run, value, guard, (one, is) => {
            for (const [fits, at] of membersFitting(sink, shape.members, one)) {
              sink.put(tag, at, bdd.and(is, fits));
              members[at]!.write(one, bdd.and(is, fits), sink);
            }
          }),
        decode: (read) => members[read(tag)]!.decode(read),
      };
    }
    case "set":
    case "map": {
      const keyShape = shape.kind === "set" ? shape.item : shape.key;
      const rankOf = rankerOf(keyShape, ids);
      const keys = smallDomainOf(keyShape, ids, MAX_MEMBERS).map((real) => ({
        real,
        ...optionalPart(shape.kind === "map" ? shape.value : { kind: "literal", values: [null] }),
        rank: (): readonly GuardedCase<Rank>[] => [[ALWAYS, rankOf(real)]],
      }));
      return keyedEncoding(run, shape, keys);
    }
  }
};

const scalarEncoding = (
  run: GuardedRun,
  digits: DigitAllocator,
  reals: readonly unknown[],
): DigitEncoding => {
  const digit = digits.allocate(reals.length);
  const indices = new Map(reals.map((real, at) => [real, at]));
  return {
    value: run.merge(reals.map((real, at) => [digit.guards[at]!, lift(real)])),
    write: (value, guard, sink) =>
      forEachCase(run, value, guard, (one, is) => {
        if (indices.has(one)) sink.put(digit, indices.get(one)!, is);
      }),
    decode: (read) => reals[read(digit)],
  };
};

interface FieldEncoding {
  readonly name: string;
  readonly inner: DigitEncoding;
  /** Absent if the field is required. */
  readonly presence?: Digit;
}

const recordEncoding = (run: GuardedRun, fields: readonly FieldEncoding[]): DigitEncoding => ({
  value: new GuardedRecord(
    Object.fromEntries(
      fields.map(({ name, inner, presence }) => [
        name,
        run.select(presence?.guards[1] ?? ALWAYS, inner.value, NOT_THERE),
      ]),
    ),
  ),
  write: (value, guard, sink) =>
    forEachCase(run, value, guard, (record, is) => {
      if (!(record instanceof GuardedRecord)) return;
      for (const { name, inner, presence } of fields) {
        const field = record.fieldOf(name);
        const has = run.bdd.and(
          is,
          run.where(field, (definite) => definite !== NOT_THERE && definite !== undefined),
        );
        if (presence !== undefined) sink.put(presence, 1, has);
        inner.write(field, has, sink);
      }
    }),
  decode: (read) =>
    Object.fromEntries(
      fields
        .filter(({ presence }) => presence === undefined || read(presence) === 1)
        .map(({ name, inner }) => [name, inner.decode(read)]),
    ),
});

interface KeyEncoding {
  readonly real: unknown;
  readonly presence: Digit;
  readonly isPresent: Bdd;
  readonly inner: DigitEncoding;
  readonly rank: () => readonly GuardedCase<Rank>[];
}

const keyedEncoding = (
  run: GuardedRun,
  shape: Shape & { kind: "set" | "map" },
  keys: readonly KeyEncoding[],
): DigitEncoding => {
  const { bdd } = run;
  if (shape.kind === "map" && shape.record) {
    const record = recordEncoding(
      run,
      keys.map(({ real, ...field }) => ({ ...field, name: String(real) })),
    );
    (record.value as GuardedRecord).isOrdered = false;
    return record;
  }

  const isSet = shape.kind === "set";
  const entries = keys.map(({ real, isPresent, inner, rank }): GuardedEntry => [
    isPresent,
    isSet ? { value: lift(real), rank } : { key: lift(real), value: inner.value, rank },
  ]);
  const lifted = keys.map(({ real }) => lift(real));
  return {
    value: new GuardedList(shape.kind, entries, false),
    write: (value, guard, sink) =>
      forEachCase(run, value, guard, (list, is) => {
        const given = isSet && list instanceof GuardedList ? list.entries : mapEntriesOf(run, list);
        for (const [has, item] of given)
          for (const [at, { presence, inner }] of keys.entries()) {
            const hit = bdd.all([
              is,
              has,
              whereEqual(run, isSet ? item.value : item.key, lifted[at]),
            ]);
            sink.put(presence, 1, hit);
            if (!isSet) inner.write(item.value, hit, sink);
          }
      }),
    decode: (read) => {
      const present = keys.filter(({ presence }) => read(presence) === 1);
      return isSet
        ? new Set(present.map(({ real }) => real))
        : new Map(present.map(({ real, inner }) => [real, inner.decode(read)]));
    },
  };
};

/** Encodes a whole schema with digits of one allocator. */
export const plainEncoding = (
  context: SchemaContext,
  digits: DigitAllocator,
  shape: Shape,
): DigitEncoding =>
  structuralEncoding(context, digits, shape, ALWAYS, (part) =>
    plainEncoding(context, digits, part),
  );
