/** Numbers that are read as strings, so that they stay distinct from others. */
import { UsageError } from "../../base/errors.ts";
import type { Json } from "../../results/trace.ts";
import { briefly } from "./entry.ts";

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
