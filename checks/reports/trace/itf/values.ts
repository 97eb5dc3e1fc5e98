/**
 * Encodes values in ITF, the Informal Trace Format of Apalache and Quint, revised 2023:
 * https://apalache-mc.org/docs/adr/015adr-trace.html. ITF distinguishes sets, maps and tuples from
 * lists, which our own JSON does not, so values are encoded by their schema.
 */
import { isRecord } from "../../../base/values.ts";
import { memberOf } from "../../../model/schema/json.ts";
import type { Field, Shape } from "../../../model/schema/shape.ts";
import { isList } from "../../../model/schema/truncate.ts";
import type { Json } from "../../../results/trace.ts";

export type Itf = string | boolean | readonly Itf[] | { readonly [field: string]: Itf };

/**
 * The empty tuple, which Quint uses as the unit value. It stands for null, which ITF does not have.
 */
export const NOTHING: Itf = { "#tup": [] };

/**
 * Encodes every integer as an ITF `#bigint`, so that parsers need not handle two forms. ITF has no
 * form for a fraction of a unit of time.
 */
export const integer = (value: number): Itf =>
  Number.isInteger(value)
    ? { "#bigint": String(BigInt(value)) }
    : { "#unserializable": String(value) };

export const setOf = (members: readonly Itf[]): Itf => ({ "#set": members });

export const mapOf = (pairs: readonly (readonly [key: Itf, value: Itf])[]): Itf => ({
  "#map": pairs,
});

export const tupleOf = (items: readonly Itf[]): Itf => ({ "#tup": items });

/** Encodes a variant of a sum type, as Quint does. */
export const variantOf = (tag: string, value: Itf): Itf => ({ tag, value });

/**
 * Encodes a record in ITF, or as a map if it would be ambiguous: field names that start with `#`
 * mark sets and numbers, and a record of just `tag` and `value` is a variant.
 */
export const recordOf = (fields: readonly (readonly [name: string, value: Itf])[]): Itf =>
  fields.some(([name]) => name.startsWith("#")) || isLikeVariant(fields.map(([name]) => name))
    ? mapOf(fields)
    : Object.fromEntries(fields);

const isLikeVariant = (names: readonly string[]): boolean =>
  names.length === 2 && names.includes("tag") && names.includes("value");

/** Encodes a JSON value in ITF, using its schema to distinguish sets, maps, tuples and lists. */
export const itfOf = (shape: Shape, json: Json): Itf => {
  switch (shape.kind) {
    case "literal":
    case "node":
    case "int":
    case "string":
      return plainOf(json);
    case "struct":
      return structOf(shape.fields, json);
    case "tuple":
      return tupleOf(listOf(json).map((item, at) => itfOf(shape.items[at]!, item)));
    case "list":
      return listOf(json).map((item) => itfOf(shape.item, item));
    case "set":
      return setOf(listOf(json).map((item) => itfOf(shape.item, item)));
    case "map":
      return mapOf(
        pairsOf(shape.record, json).map(([key, item]) => [
          itfOf(shape.key, key),
          itfOf(shape.value, item),
        ]),
      );
    case "union": {
      const member = memberOf(shape, json);
      return member === undefined ? plainOf(json) : itfOf(member, json);
    }
    case "refined":
      return itfOf(shape.of, json);
  }
};

/** Encodes a JSON value without a schema: every array becomes a list. */
const plainOf = (json: Json): Itf => {
  if (json === null) return NOTHING;
  if (typeof json === "number") return integer(json);
  if (typeof json !== "object") return json;
  if (isList(json)) return json.map(plainOf);
  return recordOf(Object.entries(json).map(([name, item]) => [name, plainOf(item)]));
};

const structOf = (fields: readonly Field[], json: Json): Itf => {
  const shapes = new Map(fields.map(({ name, shape }) => [name, shape]));
  return recordOf(
    Object.entries(isRecord(json) ? json : {}).map(([name, item]) => {
      const shape = shapes.get(name);
      return [name, shape === undefined ? plainOf(item) : itfOf(shape, item)];
    }),
  );
};

const listOf = (json: Json): readonly Json[] => (isList(json) ? json : []);

const pairsOf = (isARecord: boolean, json: Json): readonly (readonly [Json, Json])[] => {
  if (isARecord) return Object.entries(isRecord(json) ? json : {});
  return listOf(json).map((pair) => {
    const [key = null, item = null] = listOf(pair);
    return [key, item];
  });
};
