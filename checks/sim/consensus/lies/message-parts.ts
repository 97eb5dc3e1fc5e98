/**
 * Reads and changes a message as a tree of records and lists, without a schema. A map, a set, and
 * JSON inside a text or inside bytes count as branches too, since signed envelopes often hold those.
 */
import { Buffer } from "node:buffer";
import { types } from "node:util";
import { type Fields, orNull } from "../../../base/values.ts";
import { JsonText } from "../json-text.ts";

export type Parts = Fields | readonly unknown[];

/** The keys from a message down to one of its fields. An index of a list is a text too. */
export type FieldPath = readonly string[];

interface Branch {
  readonly parts: Parts;
  /** Encodes other parts in the way of the original. */
  readonly close: (parts: Parts) => unknown;
}

/** Fields below this depth are left alone, so that a cyclic message has finitely many. */
const MAX_DEPTH = 12;

/** Returns the parts of a value; null if it is a leaf. */
export const openBranch = (value: unknown): Branch | null => {
  if (typeof value === "string") return openText(value);
  if (typeof value !== "object" || value === null) return null;
  if (value instanceof JsonText) return openJson(value.text, (text) => new JsonText(text));
  if (types.isUint8Array(value)) {
    const close = (text: string) => likeBytes(value, Buffer.from(text));
    return value[0] === "{".charCodeAt(0) ? openJson(Buffer.from(value).toString(), close) : null;
  }

  if (types.isSet(value)) return { parts: [...value], close: (parts) => new Set(listOf(parts)) };
  if (types.isMap(value))
    return {
      parts: [...value].map(([key, entry]) => ({ key, value: entry })),
      close: (parts) => new Map(listOf(parts).map((entry) => entryOf(Object(entry)))),
    };
  const isPlain =
    Array.isArray(value) || Object.prototype.toString.call(value) === "[object Object]";
  return isPlain ? { parts: value as Parts, close: (parts) => parts } : null;
};

const listOf = (parts: Parts): readonly unknown[] => Object.values(parts);
const entryOf = ({ key, value }: Fields) => [key, value] as const;

const likeBytes = (original: Uint8Array, bytes: Buffer): Uint8Array =>
  Buffer.isBuffer(original) ? bytes : new Uint8Array(bytes);

/** The Base64 of a text that begins with `{"` begins with `ey`. */
const openText = (text: string): Branch | null => {
  if (text.startsWith("{") || text.startsWith("[")) return openJson(text, (changed) => changed);
  if (!text.startsWith("ey")) return null;
  const decoded = Buffer.from(text, "base64").toString();
  return openJson(decoded, (changed) => Buffer.from(changed).toString("base64"));
};

const openJson = (text: string, encode: (text: string) => unknown): Branch | null => {
  const parts: unknown = orNull(() =>
    JSON.parse(text, /\d{16}/.test(text) ? keepDigits : undefined),
  );
  if (typeof parts !== "object" || parts === null) return null;
  return {
    parts: parts as Parts,
    close: (changed) => encode(JSON.stringify(changed, writeDigits)),
  };
};

/** The project's version of the standard library's types lacks this function of Node. */
const { rawJSON } = JSON as unknown as { rawJSON: (text: string) => object };

/** A number would round a 64-bit integer, and so change a field that the lie does not mean to. */
const keepDigits = (
  _: string,
  value: unknown,
  { source = "" }: { source?: string } = {},
): unknown => (/^-?\d{16,}$/.test(source) ? BigInt(source) : value);

const writeDigits = (_: string, value: unknown): unknown =>
  typeof value === "bigint" ? rawJSON(`${value}`) : value;

/** Returns an own field, or undefined. */
export const partAt = (parts: Parts, key: string): unknown =>
  Object.hasOwn(parts, key) ? Reflect.get(parts, key) : undefined;

/** The name of a field. All elements of the list `votes` have the name `votes[]`. */
export const nameAt = (parent: string, parts: Parts, key: string): string =>
  Array.isArray(parts) ? `${parent}[]` : key;

/** Returns a copy of some parts with another value at one key, or without the key if it is undefined. */
const withPart = (parts: Parts, key: string, value: unknown): Parts => {
  if (Array.isArray(parts))
    return value === undefined ? parts.toSpliced(Number(key), 1) : parts.with(Number(key), value);
  if (value !== undefined) return { ...(parts as Fields), [key]: value };
  const { [key]: _, ...rest } = parts as Fields;
  return rest;
};

/** Finds the field at a path. Its value is undefined if only the last key of a record is absent. */
export const fieldAt = (message: unknown, path: FieldPath) => {
  let field = { name: "", value: message };
  for (const key of path) {
    const parts = openBranch(field.value)?.parts;
    if (parts === undefined || (Array.isArray(parts) && !(Number(key) in parts))) return null;
    field = { name: nameAt(field.name, parts, key), value: partAt(parts, key) };
  }
  return field;
};

/** Returns a copy of a message with another value at a path that `fieldAt` finds. */
export const withField = (message: unknown, [key, ...rest]: FieldPath, value: unknown): unknown => {
  if (key === undefined) return value;
  const { parts, close } = openBranch(message)!;
  return close(withPart(parts, key, withField(partAt(parts, key), rest, value)));
};

export type FieldVisitor = (name: string, value: unknown, path: FieldPath, parent: string) => void;

/** Visits each field of a message, a branch before its parts. */
export const visitFields = (
  message: unknown,
  visit: FieldVisitor,
  parent = "",
  path: FieldPath = [],
): void => {
  const parts = path.length < MAX_DEPTH ? openBranch(message)?.parts : undefined;
  for (const [key, value] of Object.entries(parts ?? {})) {
    if (value === undefined) continue;
    const name = nameAt(parent, parts!, key);
    const inner = [...path, key];
    visit(name, value, inner, parent);
    visitFields(value, visit, name, inner);
  }
};
