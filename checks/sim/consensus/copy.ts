/** Copies messages and stored values, so that no two processes share memory. */
import { Buffer } from "node:buffer";
import { types } from "node:util";
import { JsonText } from "./json-text.ts";

/** Only values at this depth or below are checked for cycles, which keeps small messages fast. */
const CYCLE_DEPTH = 5;

/**
 * Like `structuredClone`, but keeps a Buffer a Buffer, omits functions as JSON does, and is several
 * times as fast for small plain values.
 */
export const copyData = (value: unknown, depth = 0, copies?: Map<object, unknown>): unknown => {
  if (typeof value === "function") return undefined;
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof JsonText) return value;
  if (Buffer.isBuffer(value)) return Buffer.from(value);
  if (depth === CYCLE_DEPTH) copies = new Map();
  if (copies?.has(value)) return copies.get(value);

  if (Array.isArray(value)) {
    const list: unknown[] = [];
    copies?.set(value, list);
    for (const item of value) list.push(copyData(item, depth + 1, copies));
    return list;
  }
  if (Object.prototype.toString.call(value) === "[object Object]") {
    const record: Record<string, unknown> = { ...value };
    copies?.set(value, record);
    for (const key in record) record[key] = copyData(record[key], depth + 1, copies);
    return record;
  }
  if (types.isMap(value)) {
    const map = new Map();
    copies?.set(value, map);
    for (const entry of value) map.set(...(copyData(entry, depth + 1, copies) as typeof entry));
    return map;
  }
  if (types.isSet(value)) {
    const set = new Set();
    copies?.set(value, set);
    for (const item of value) set.add(copyData(item, depth + 1, copies));
    return set;
  }
  return structuredClone(value);
};
