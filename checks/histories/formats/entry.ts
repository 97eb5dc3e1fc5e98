/** One record of a history file, with the line on which it starts. */
import { truncated } from "../../base/truncated.ts";
import { isRecord } from "../../base/records.ts";
import type { Json } from "../../results/trace.ts";
import type { Plain } from "./edn-parser.ts";

export interface Entry {
  /** The record's fields, with names converted to lower case. */
  readonly fields: { readonly [name: string]: Json };
  /** The record with its original field names, for error messages. */
  readonly written: Plain;
  readonly line: number;
}

export const entryOf = (record: { readonly [name: string]: Plain }, line: number): Entry => {
  const fields: Record<string, Json> = {};
  for (const name of Object.keys(record)) {
    const field = name.toLowerCase();
    // Assigning to `__proto__` would set the prototype, and no history format uses that field.
    if (field !== "__proto__") fields[field] = jsonOf(record[name]!);
  }
  return { fields, written: record, line };
};

/** Returns strings as they are, and anything else as JSON. */
const textOf = (value: Json): string => (typeof value === "string" ? value : JSON.stringify(value));

/** Normalizes a name: trims whitespace and applies Unicode NFKC. */
export const nameOf = (value: Json): string => textOf(value).normalize("NFKC").trim();

/** An operation's key, not normalized (`x` and `x ` differ); null if the object has no keys. */
export const keyOf = (value: Json): string | null => (value === null ? null : textOf(value));

/** Values longer than this are truncated in error messages. */
const LONGEST = 80;

/** Formats a value on one line, truncated, for an error message. */
export const briefly = (value: Plain): string => {
  const text = textOf(jsonOf(value)).replaceAll(/\s+/g, " ");
  return truncated(text, LONGEST);
};

/** Converts to JSON. Integers beyond 2^53 become strings, so that distinct ones stay distinct. */
const jsonOf = (value: Plain): Json => {
  if (typeof value === "bigint") return String(value);
  if (isList(value)) return value.map(jsonOf);
  if (!isRecord(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, jsonOf(item)]));
};

const isList = (value: Plain): value is readonly Plain[] => Array.isArray(value);
