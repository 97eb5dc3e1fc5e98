/** The value of `--initial`. */
import { UsageError } from "../../base/errors.ts";
import type { Json } from "../../results/trace.ts";

/** Parses `--initial` as JSON, falling back to an unquoted string. */
export const initialOf = (typed: string): Json => {
  try {
    return JSON.parse(typed);
  } catch {
    if (!/^\s*["[{]/.test(typed)) return typed;
    throw new UsageError(`--initial: expected JSON or an unquoted string, actual ${typed}`);
  }
};
