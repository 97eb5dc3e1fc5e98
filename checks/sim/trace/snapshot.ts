/** Copies the user's values as bounded JSON. It runs no getter, proxy trap or other user code. */
import { types } from "node:util";
import { truncated } from "../../base/text.ts";
import type { ArrayKinds, Json } from "../../results/trace.ts";
import { isObjectPrototype } from "../realms.ts";

const MAX_DEPTH = 5;
/** After this many values, a snapshot replaces further objects by an ellipsis. */
const MAX_VALUES = 400;
/** The most items or fields that are copied from one collection or object. */
const MAX_ITEMS = 50;
const MAX_TEXT = 200;
const ELLIPSIS = "…";

export const sourceOf = (code: object): string => Function.prototype.toString.call(code);

/** The identifiers in the source text of a function. */
export const wordsIn = (code: object): readonly string[] =>
  sourceOf(code).match(/[A-Za-z_$][\w$]*/g) ?? [];

/**
 * Both arrays and sets are copied as JSON arrays. This records the paths, such as `orders.*.items`,
 * at which the original was a real array, so that its order matters.
 */
export type FoundArrays = Record<string, ArrayKinds[string]>;

export class ValueSnapshot {
  readonly #arrays: FoundArrays;
  readonly #words: ReadonlySet<string>;
  #valuesLeft = MAX_VALUES;

  /**
   * @param words the identifiers in the property's source text. Of a class instance, only the
   * fields with these names are copied, since most other fields are internal.
   * @param arrays is filled with the paths, such as `orders.*.items`, at which real arrays are
   * found. Sets become JSON arrays too, so the copy alone does not show whether the order matters.
   */
  constructor(words: ReadonlySet<string>, arrays: FoundArrays) {
    this.#words = words;
    this.#arrays = arrays;
  }

  /**
   * Copies a value as JSON. Returns undefined for a value without data, such as a function.
   * @param path where the value lies, as in `orders.*.items`, with `*` for any item of a
   * collection.
   */
  of(value: unknown, path: string, depth = 0): Json | undefined {
    this.#valuesLeft--;
    if (typeof value === "function" || types.isProxy(value)) return undefined;
    if (typeof value !== "object" || value === null) return primitive(value);
    if (depth >= MAX_DEPTH || this.#valuesLeft < 0) return ELLIPSIS;

    if (types.isDate(value)) return new Date(Date.prototype.getTime.call(value)).toJSON();
    if (Buffer.isBuffer(value)) return primitive(value.toString("utf8", 0, MAX_TEXT + 1));
    if (types.isSet(value)) return this.#items([...Set.prototype.values.call(value)], path, depth);
    if (types.isMap(value)) {
      const entries = [...Map.prototype.entries.call(value)];
      const fields = entries.map(([key, item]): Field => [this.#key(key, depth), item]);
      return this.#fields(fields, path, depth);
    }
    if (Array.isArray(value)) {
      this.#arrays[path] = "list";
      const itemAt = (at: number): unknown => Object.getOwnPropertyDescriptor(value, at)?.value;
      // A long array keeps its last items, since an array such as a log changes at its end.
      const start = Math.max(0, value.length - MAX_ITEMS);
      const items = Array.from({ length: value.length - start }, (_, at) => itemAt(start + at));
      const last = this.#items(items, path, depth);
      return start === 0 ? last : { length: value.length, last };
    }

    const fields = this.#fields(this.#entriesOf(value), path, depth);
    const isEmpty = isPlain(value) && Object.keys(value).length === 0;
    return isEmpty || Object.keys(fields).length > 0 ? fields : undefined;
  }

  /**
   * Copies a collection's item or a map's key as JSON. Unlike a field it cannot be left out, so a
   * value that has no copy, such as a function, becomes an ellipsis.
   */
  #orPlaceholder(value: unknown, path: string, depth: number): Json {
    const copy = this.of(value, path, depth);
    return copy === undefined ? ELLIPSIS : copy;
  }

  #items(items: readonly unknown[], path: string, depth: number): readonly Json[] {
    const copies = items
      .slice(0, MAX_ITEMS)
      .map((item) => this.#orPlaceholder(item, `${path}.*`, depth + 1));
    return items.length > MAX_ITEMS
      ? [...copies, `${ELLIPSIS} ${items.length - MAX_ITEMS} more`]
      : copies;
  }

  #fields(entries: readonly Field[], path: string, depth: number): Record<string, Json> {
    const copies = entries.slice(0, MAX_ITEMS).flatMap(([name, item]) => {
      const copy = this.of(item, `${path}.${name}`, depth + 1);
      return copy === undefined ? [] : [[name, copy] as const];
    });
    const omitted = entries.length - MAX_ITEMS;
    return Object.fromEntries(omitted > 0 ? [...copies, [ELLIPSIS, `${omitted} more`]] : copies);
  }

  #key(key: unknown, depth: number): string {
    const copy = this.#orPlaceholder(key, "", depth + 1);
    return typeof copy === "string" ? copy : JSON.stringify(copy);
  }

  #entriesOf(value: object): readonly Field[] {
    const descriptors = Object.entries(Object.getOwnPropertyDescriptors(value));
    const words = isPlain(value) ? null : this.#wordsFor(value);
    const isShown = (name: string): boolean =>
      words === null || words.has(name) || (name === "message" && Error.isError(value));
    return descriptors.flatMap(([name, field]) =>
      "value" in field && isShown(name) ? [[name, field.value]] : [],
    );
  }

  /**
   * The names of the fields to copy from a class instance: the identifiers in the property's
   * source, and in the source of each method or getter of the instance that the property names.
   */
  #wordsFor(value: object): ReadonlySet<string> {
    const prototype: object = Object.getPrototypeOf(value);
    if (types.isProxy(prototype)) return this.#words;
    const methodWords = [...this.#words].flatMap((word) => {
      const member: { get?: unknown; value?: unknown } =
        Object.getOwnPropertyDescriptor(prototype, word) ?? {};
      const code = member.get ?? member.value;
      return typeof code === "function" && word !== "constructor" ? wordsIn(code) : [];
    });
    return new Set([...this.#words, ...methodWords]);
  }
}

type Field = readonly [name: string, value: unknown];

const isPlain = (value: object): boolean => {
  const prototype: object | null = Object.getPrototypeOf(value);
  return prototype === null || isObjectPrototype(prototype);
};

const primitive = (value: unknown): Json => {
  if (value === undefined || value === null) return null;
  if (typeof value === "boolean" || Number.isFinite(value)) return value as boolean | number;
  const text = (value as string | number | bigint | symbol).toString();
  return truncated(text, MAX_TEXT);
};
