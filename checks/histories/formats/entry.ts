/** One record of a history, with the line on which it starts; and the names and numbers in it. */
import { UsageError } from "../../base/errors.ts";
import { truncated } from "../../base/text.ts";
import type { Json } from "../../results/trace.ts";

export type EntryFields = { readonly [name: string]: Json };

export interface HistoryEntry {
  /** The record's fields, with names converted to lower case. */
  readonly fields: EntryFields;
  /** The record with its original field names. */
  readonly written: EntryFields;
  readonly line: number;
  /** Jepsen's `:index`, or else the position of the record. It is set when records are ordered. */
  index: number;
}

export const createEntry = (written: EntryFields, line: number): HistoryEntry => ({
  fields: hasCapitals(written) ? inLowerCase(written) : written,
  written,
  line,
  index: 0,
});

const hasCapitals = (record: EntryFields): boolean => {
  for (const name in record)
    for (let at = 0; at < name.length; at++) {
      const code = name.charCodeAt(at);
      if (code >= 65 && code <= 90) return true;
    }
  return false;
};

const inLowerCase = (record: EntryFields): EntryFields =>
  Object.fromEntries(Object.entries(record).map(([name, value]) => [name.toLowerCase(), value]));

/** Returns strings as they are, and anything else as JSON. */
const textOf = (value: unknown): string =>
  typeof value === "string"
    ? value
    : (JSON.stringify(value, (_, part: unknown) =>
        typeof part === "bigint" ? String(part) : part,
      ) ?? "nothing");

/** Normalizes a name: trims whitespace and applies Unicode NFKC. */
export const normalName = (value: Json): string =>
  typeof value === "number" ? String(value) : textOf(value).normalize("NFKC").trim();

/** Normalizes a word of a format, such as `:OK`. */
export const wordOf = (value: Json): string => normalName(value).replace(/^:/, "").toLowerCase();

/** Values longer than this are truncated in error messages. */
const LONGEST = 80;

/** Formats a value on one line, truncated, for an error message. */
export const briefly = (value: unknown): string =>
  truncated(truncated(textOf(value), 100 * LONGEST).replaceAll(/\s+/g, " "), LONGEST);

export const formatError = (line: number, expected: string, actual: unknown): UsageError =>
  new UsageError(`${line}: expected ${expected}; actual ${briefly(actual)}`);

export const isJsonList = (value: unknown): value is readonly Json[] => Array.isArray(value);

export const isPair = (value: Json): value is readonly [Json, Json] =>
  isJsonList(value) && value.length === 2;

// Numbers that are read as strings, so that they stay distinct from others.

/** Whether a text is a number that a double cannot hold. */
export const isTooLarge = (text: string): boolean =>
  /^-?\d+$/.test(text) ? !Number.isSafeInteger(Number(text)) : Math.abs(Number(text)) === Infinity;

const WHOLE_FLOAT = /^-?\d{1,15}\.0$/;

export const isNumeric = (value: Json): boolean =>
  typeof value === "string"
    ? WHOLE_FLOAT.test(value) || isTooLarge(value)
    : typeof value === "number";

/**
 * A value for arithmetic, which does not tell `1.0` from `1`.
 * @throws UsageError if it is a number that a double cannot hold
 */
export const computable = (value: Json, line: number): Json => {
  if (typeof value !== "string" || !isNumeric(value)) return value;
  if (!isTooLarge(value)) return Number(value);
  throw new UsageError(`${line}: the number ${briefly(value)} is too large: the limit is 2^53 - 1`);
};
