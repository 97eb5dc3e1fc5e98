/** A record of a file, with the line on which it begins. */
import { isRecord } from "../../base/records.ts";
import type { Json } from "../../results/trace.ts";
import type { Plain } from "./edn-parser.ts";

export interface Entry {
  /** Names of fields are in lower case. */
  readonly fields: { readonly [name: string]: Json };
  /** The record for messages, with the names as its author spells them. */
  readonly written: Plain;
  readonly line: number;
}

export const entryOf = (record: { readonly [name: string]: Plain }, line: number): Entry => {
  const fields: Record<string, Json> = {};
  for (const name of Object.keys(record)) {
    const field = name.toLowerCase();
    // An assignment would set the prototype, and no format has this field.
    if (field !== "__proto__") fields[field] = jsonOf(record[name]!);
  }
  return { fields, written: record, line };
};

/** Returns strings as they are, and anything else as JSON. */
const textOf = (value: Json): string => (typeof value === "string" ? value : JSON.stringify(value));

/** A name without what editors change: spaces around it, and the encoding of accents. */
export const nameOf = (value: Json): string => textOf(value).normalize("NFKC").trim();

/** A key as it is written: `x` and `x ` are two. Null: the call concerns the whole object. */
export const keyOf = (value: Json): string | null => (value === null ? null : textOf(value));

/** The longest text that a message shows as a whole. */
const LONGEST = 80;

/** A value for a message of one line. */
export const briefly = (value: Plain): string => {
  const text = textOf(jsonOf(value)).replaceAll(/\s+/g, " ");
  return text.length > LONGEST ? `${text.slice(0, LONGEST)}…` : text;
};

/** Integers beyond 2^53 become strings, so that no two of them are taken for equal. */
const jsonOf = (value: Plain): Json => {
  if (typeof value === "bigint") return String(value);
  if (isList(value)) return value.map(jsonOf);
  if (!isRecord(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, jsonOf(item)]));
};

const isList = (value: Plain): value is readonly Plain[] => Array.isArray(value);
