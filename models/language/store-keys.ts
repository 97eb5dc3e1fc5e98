/** The prefixes and the order of a store's keys. */
import { isRecord } from "./arguments.ts";
import { equal } from "./collections.ts";
import type { Schema as S } from "./schema.ts";
import { listedKeysOf } from "./schema-prefixes.ts";

/**
 * Whether a key has a prefix: the start of a string, the leading items of a tuple, or some fields
 * of a struct. Every key has the prefix `undefined`.
 */
export const hasPrefix = (key: unknown, prefix: unknown): boolean => {
  if (prefix === undefined) return true;
  if (typeof prefix === "string") return typeof key === "string" && key.startsWith(prefix);
  if (Array.isArray(prefix))
    return Array.isArray(key) && prefix.every((item, at) => equal(item, key[at]));
  if (!isRecord(prefix) || !isRecord(key)) return equal(key, prefix);
  return Object.entries(Object(prefix)).every(([name, one]) => equal(Object(key)[name], one));
};

/** Whether the schema lists its keys, and none of them has this prefix, which is thus a mistake. */
export const isPrefixOfNoKey = (key: S.Schema.AnyNoContext, prefix: unknown): boolean =>
  listedKeysOf(key)?.every((listed) => !hasPrefix(listed, prefix)) ?? false;

/**
 * The order of a listing's pages: numbers by size, strings by their code units, and tuples and
 * structs by their first part that differs. A field counts with its name, so distinct keys never tie.
 */
export const compareKeys = (one: unknown, other: unknown): number => {
  if (typeof one === "number" && typeof other === "number") return one - other;
  const [these, those] = [partsOf(one), partsOf(other)];
  if (these === null || those === null) {
    const [left, right] = [sortText(one), sortText(other)];
    return left < right ? -1 : Number(left > right);
  }
  const shared = these.slice(0, those.length);
  const orders = shared.map((part, at) => compareKeys(part, those[at]));
  return orders.find((order) => order !== 0) ?? these.length - those.length;
};

const partsOf = (key: unknown): readonly unknown[] | null => {
  if (typeof key !== "object" || key === null) return null;
  return Symbol.iterator in key ? [...(key as Iterable<unknown>)] : Object.entries(key);
};

const sortText = (key: unknown): string =>
  `${typeof key} ${typeof key === "string" ? key : JSON.stringify(key)}`;
