/**
 * A parsed record of a history file, whatever its format, with helpers that normalize its values
 * and quote them in error messages.
 */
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

/** The name or number of the node that a call went to; undefined if the record gives none. */
export const nodeIn = ({ node = null }: EntryFields): string | undefined =>
  node === null ? undefined : textOf(node);

/** Normalizes a keyword such as an operation's type for comparison: `:OK` becomes `ok`. */
export const wordOf = (value: Json): string => normalName(value).replace(/^:/, "").toLowerCase();

/** Values longer than this are truncated in error messages. */
const MAX_QUOTED_LENGTH = 80;

/** Formats a value on one line, truncated, for an error message. */
export const excerptForError = (value: unknown): string =>
  truncated(
    truncated(textOf(value), 100 * MAX_QUOTED_LENGTH).replaceAll(/\s+/g, " "),
    MAX_QUOTED_LENGTH,
  );

export const formatError = (line: number, expected: string, actual: unknown): UsageError =>
  new UsageError(`${line}: expected ${expected}; actual ${excerptForError(actual)}`);

export const isJsonList = (value: unknown): value is readonly Json[] => Array.isArray(value);

export const isPair = (value: Json): value is readonly [Json, Json] =>
  isJsonList(value) && value.length === 2;

/**
 * Whether `text` is an integer beyond 2^53 - 1, or a float that overflows. The parsers keep such
 * numbers as strings, because rounding could make different numbers equal.
 */
export const isTooLarge = (text: string): boolean =>
  /^-?\d+$/.test(text) ? !Number.isSafeInteger(Number(text)) : Math.abs(Number(text)) === Infinity;

const WHOLE_FLOAT = /^-?\d{1,15}\.0$/;

/** Whether a value is a number, or a number that a parser has kept as a string, such as `"1.0"`. */
export const isNumeric = (value: Json): boolean =>
  typeof value === "string"
    ? WHOLE_FLOAT.test(value) || isTooLarge(value)
    : typeof value === "number";

/**
 * Converts a number that a parser has kept as a string, such as `"1.0"`, for use in arithmetic.
 * Returns any other value unchanged.
 * @throws UsageError if it is a number that a double cannot hold
 */
export const toArithmeticValue = (value: Json, line: number): Json => {
  if (typeof value !== "string" || !isNumeric(value)) return value;
  if (!isTooLarge(value)) return Number(value);
  throw new UsageError(
    `${line}: the number ${excerptForError(value)} is too large: the limit is 2^53 - 1`,
  );
};
