/** One record of a history, with the line on which it starts. */
import { UsageError } from "../../base/errors.ts";
import { truncated } from "../../base/text.ts";
import type { Json } from "../../results/trace.ts";

export type Fields = { readonly [name: string]: Json };

export interface Entry {
  /** The record's fields, with names converted to lower case. */
  readonly fields: Fields;
  /** The record with its original field names. */
  readonly written: Fields;
  readonly line: number;
  /** Jepsen's `:index`, or else the position of the record. It is set when records are ordered. */
  index: number;
}

export const entryOf = (written: Fields, line: number): Entry => ({
  fields: hasCapitals(written) ? inLowerCase(written) : written,
  written,
  line,
  index: 0,
});

const hasCapitals = (record: Fields): boolean => {
  for (const name in record)
    for (let at = 0; at < name.length; at++) {
      const code = name.charCodeAt(at);
      if (code >= 65 && code <= 90) return true;
    }
  return false;
};

const inLowerCase = (record: Fields): Fields =>
  Object.fromEntries(Object.entries(record).map(([name, value]) => [name.toLowerCase(), value]));

/** Returns strings as they are, and anything else as JSON. */
const textOf = (value: unknown): string =>
  typeof value === "string"
    ? value
    : (JSON.stringify(value, (_, part: unknown) =>
        typeof part === "bigint" ? String(part) : part,
      ) ?? "nothing");

/** Normalizes a name: trims whitespace and applies Unicode NFKC. */
export const nameOf = (value: Json): string =>
  typeof value === "number" ? String(value) : textOf(value).normalize("NFKC").trim();

/** Normalizes a word of a format, such as `:OK`. */
export const wordOf = (value: Json): string => nameOf(value).replace(/^:/, "").toLowerCase();

/** Caches a function of the names and words that a history repeats. */
export const cached = <T>(compute: (value: Json) => T): ((value: Json) => T) => {
  const known = new Map<Json, T>();
  return (value) => known.get(value) ?? known.set(value, compute(value)).get(value)!;
};

/** Values longer than this are truncated in error messages. */
const LONGEST = 80;

/** Formats a value on one line, truncated, for an error message. */
export const briefly = (value: unknown): string =>
  truncated(truncated(textOf(value), 100 * LONGEST).replaceAll(/\s+/g, " "), LONGEST);

export const syntaxError = (line: number, expected: string, actual: unknown): UsageError =>
  new UsageError(`${line}: expected ${expected}; actual ${briefly(actual)}`);

export const isList = (value: unknown): value is readonly Json[] => Array.isArray(value);

export const isPair = (value: Json): value is readonly [Json, Json] =>
  isList(value) && value.length === 2;
