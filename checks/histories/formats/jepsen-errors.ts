/**
 * Classifies the `:error` of Jepsen's failed operations. Some errors reveal the object's state:
 * `:precondition-failed` shows that it held another value, and `:not-found` that it held none.
 */
import type { Json } from "../../results/trace.ts";
import { excerptForError, isJsonList } from "./entry.ts";
import type { Interpretation } from "./event.ts";

const MISMATCH = /^(?:(?:precondition|compare|cas|test)-failed|(?:(?:value|cas)-)?mismatch)$/;
const MISSING = /^(?:(?:key-)?not-found|key-does-not-exist|no-such-key)$/;
/**
 * Parts of error names which suggest that the operation failed before any comparison, as in
 * `not-leader`, `connection-refused` or `timed-out`. `time.{0,2}out` also matches `timeout`.
 */
const REFUSAL =
  /unavailable|time.{0,2}out|leader|connect|refused|abort|conflict|crash|node|supported|malformed/;

/**
 * Returns what the error of a failed compare-and-set reveals about the register:
 * - "observed" if the register did not hold the expected value `from`;
 * - "skipped" if the error does not tell;
 * - undefined if the server never compared the values, as after a refused connection.
 *
 * The user's option `failedCas` may override the first two results.
 * @param error a name such as `:not-found`, a list that starts with a name, or either as log text.
 * @param formatDefault the result if the record has no error.
 */
export const interpretFailedCas = (
  error: Json,
  from: Json,
  formatDefault: Interpretation,
): Interpretation | undefined => {
  if (error === null) return formatDefault;

  const word = errorNameOf(error);
  if (MISMATCH.test(word)) return "observed";
  // A missing key shows that the register did not hold `from`, unless `from` is null, which itself
  // means "no value". Then the server refused because the key is absent, not because values differ.
  if (MISSING.test(word)) return from === null ? undefined : "observed";
  // An unrecognized error may or may not come from a comparison, so `failedCas` can decide.
  return REFUSAL.test(word) ? undefined : "skipped";
};

/** Whether an error says that the key does not exist. */
export const isMissingKeyError = (error: Json): boolean =>
  error !== null && MISSING.test(errorNameOf(error));

/** Whether a value is the name of an error that shows the register's state. */
export const reportsComparison = (value: Json): boolean =>
  typeof value === "string" && [MISMATCH, MISSING].some((name) => name.test(errorNameOf(value)));

const errorNameOf = (error: Json): string => {
  const text = excerptForError(isJsonList(error) ? error[0] : error).toLowerCase();
  const name = /^\["?:?([^\s"\]]+)/.exec(text)?.[1] ?? text;
  return name.replaceAll(/^:|"/g, "").replaceAll(/[ _]/g, "-");
};
