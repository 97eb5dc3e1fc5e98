/** Maelstrom's messages: their error codes, and how to read them without rounding their numbers. */
import { mapNumbers, truncated } from "../../base/text.ts";
import { isRecord, isCompound } from "../../base/values.ts";
import type { Json } from "../../results/trace.ts";
import { MAX_BODY_DEPTH } from "../processes/limits.ts";
import type { JournalEntry } from "./report.ts";

export type MessageBody = JournalEntry["body"];

export interface WireMessage {
  readonly id?: unknown;
  readonly src: string;
  readonly dest: string;
  readonly body: MessageBody;
}

export const ERROR_CODES = {
  timeout: 0,
  "node-not-found": 1,
  "not-supported": 10,
  "temporarily-unavailable": 11,
  "malformed-request": 12,
  crash: 13,
  abort: 14,
  "key-does-not-exist": 20,
  "key-already-exists": 21,
  "precondition-failed": 22,
  "txn-conflict": 30,
} as const;

export const errorBody = (name: keyof typeof ERROR_CODES, text: string = name): MessageBody => ({
  type: "error",
  code: ERROR_CODES[name],
  text,
});

/** Parses a line of a node's output as a message. If it is invalid, returns the reason as text. */
export const parseMessage = (line: string): WireMessage | string => {
  let value: Json;
  try {
    value = JSON.parse(line.replace(/^\uFEFF/, ""));
  } catch {
    return line.startsWith("{")
      ? "a line that is not JSON (each message takes exactly one line)"
      : "a line that is not JSON (logs belong on standard error)";
  }

  if (!isRecord(value)) return "JSON that is not an object";
  const { id, src, dest, body } = value;
  if (typeof src !== "string") return 'a message without a string "src"';
  if (typeof dest !== "string") return 'a message without a string "dest"';
  return isRecord(body) ? { id, src, dest, body } : 'a message without an object "body"';
};

export const lineExcerpt = (line: string): string => truncated(line, 200);

/**
 * Whether a value is nested more than `limit` levels deep. Such values could overflow the stack in
 * recursive code like `JSON.stringify`.
 */
export const isTooDeep = (value: unknown, limit = MAX_BODY_DEPTH): boolean =>
  isCompound(value) &&
  (limit === 0 || Object.values(value).some((part) => isTooDeep(part, limit - 1)));

const MAX_FIELDS = 100;
const MAX_FIELD_LENGTH = 2000;

/**
 * Shortens the body of a recorded message for display: a long field becomes the start of its JSON,
 * and a field that is nested too deeply becomes `…`.
 */
export const shortenEntry = (entry: JournalEntry): JournalEntry => {
  const fields = Object.entries(entry.body)
    .slice(0, MAX_FIELDS)
    .map(([name, value]) => {
      if (isTooDeep(value)) return [name, "…"];
      const text = JSON.stringify(value);
      return [name, text.length > MAX_FIELD_LENGTH ? truncated(text, MAX_FIELD_LENGTH) : value];
    });
  return { ...entry, body: Object.fromEntries(fields) };
};

const quotedIfLarge = (text: string): string => {
  const number = Number(text);
  if (Math.abs(number) <= Number.MAX_SAFE_INTEGER) return text;
  return `"${/^-?\d+$/.test(text) || !Number.isFinite(number) ? text : BigInt(number)}"`;
};

/** Turns numbers beyond 2^53 into strings of their digits, so that they are compared exactly. */
export const quoteLargeIntegers = (json: string): string =>
  /\d{16}|\d[eE]\+?\d\d/.test(json) ? mapNumbers(json, quotedIfLarge) : json;

/**
 * Protects numbers that `JSON.parse` and `JSON.stringify` would alter, such as `1.0` or a 64-bit
 * integer, by turning them into strings marked with U+FDD0. `unmaskNumbers` restores them.
 */
export const maskNumbers = (json: string): string =>
  /\d{16}|\d[.eE]/.test(json)
    ? mapNumbers(json, (text) => (String(Number(text)) === text ? text : `"\uFDD0${text}"`))
    : json;

/**
 * Turns the marked strings of `maskNumbers` back into numbers, even inside a quoted error message.
 */
export const unmaskNumbers = (json: string): string =>
  json.replaceAll(/(\\?")\uFDD0(-?\d[\d.eE+-]*)\1/g, "$2");
