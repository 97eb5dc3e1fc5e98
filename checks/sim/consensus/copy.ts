/** Copies messages and stored values, so that no two processes share memory. */
import { Buffer } from "node:buffer";

/** Deeper values may have a cycle, which only `structuredClone` can copy. */
const MAX_DEPTH = 12;

/**
 * Like `structuredClone`, but keeps a Buffer a Buffer, omits functions as JSON does, and is several
 * times as fast for small plain values.
 */
export const copyData = (value: unknown, depth = 0): unknown => {
  if (typeof value === "function") return undefined;
  if (typeof value !== "object" || value === null) return value;
  if (Buffer.isBuffer(value)) return Buffer.from(value);
  if (depth === MAX_DEPTH) return structuredClone(value);
  if (Array.isArray(value)) return value.map((item) => copyData(item, depth + 1));
  if (Object.prototype.toString.call(value) !== "[object Object]") return structuredClone(value);

  const copy: Record<string, unknown> = { ...value };
  for (const key in copy) copy[key] = copyData(copy[key], depth + 1);
  return copy;
};
