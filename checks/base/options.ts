/**
 * Run-time validation of users' input, for callers that no compiler checks. A `Rule` describes the
 * valid values, and `enforceRule` words the error: `seed: expected a whole number, actual "x"`.
 *
 * This file applies rules to the flat options of library functions. The combinators of
 * `model/validation/validators.ts` apply the same rules to nested data, such as models.
 */
import { optionError, UsageError } from "./errors.ts";
import { unknownName } from "./names.ts";
import { isRecord } from "./values.ts";

/** A condition on an input value: its description for error messages, and its test. */
export type Rule = readonly [expected: string, fits: (value: unknown) => boolean];

export const isPositive = (value: unknown): boolean =>
  typeof value === "number" && value > 0 && value < 2 ** 31;
export const isWhole = (value: unknown, minimum: number): boolean =>
  typeof value === "number" && Number.isInteger(value) && value >= minimum && value < 2 ** 32;
export const isListOf = (value: unknown, fits: (item: unknown) => boolean): boolean =>
  Array.isArray(value) && value.every(fits);
export const isText = (value: unknown): boolean => typeof value === "string";
export const isFunction = (value: unknown): boolean => typeof value === "function";

export const inputRule = (fits: Rule[1], expected: string): Rule => [expected, fits];

export const TEXT: Rule = ["a text", isText];
export const NAME_LIST: Rule = ["a list of names", (value) => isListOf(value, isText)];
export const TABLE: Rule = ["a record such as { name: ... }", isRecord];
export const NATURAL: Rule = [
  "a whole number",
  (value) => Number.isInteger(value) && Number(value) >= 0,
];
export const whole = (minimum: number): Rule => [
  `a whole number of at least ${minimum}`,
  (value) => isWhole(value, minimum),
];
export const SECONDS: Rule = ["a positive number of seconds", isPositive];
export const SIGNAL: Rule = ["an AbortSignal", (value) => value instanceof AbortSignal];
export const FUNCTION: Rule = ["a function", isFunction];
export const BOOLEAN: Rule = ["true or false", (value) => typeof value === "boolean"];
export const oneOf = (known: readonly string[]): Rule => [
  `one of ${known.join(", ")}`,
  (value) => known.includes(value as string),
];
/** Accepts only the given constants, which an error lists as `a or b`. */
export const exactly = (...known: readonly unknown[]): Rule => [
  known.join(" or "),
  (value) => known.includes(value),
];

/**
 * Checks an input value against a rule.
 * @param place names the value in the error, such as `timeout` or `lock: scenario two: faults`.
 * @param describe formats the invalid value for the error.
 * @throws UsageError
 */
export const enforceRule = (
  [expected, fits]: Rule,
  value: unknown,
  place: string,
  describe: (value: unknown) => string,
): void => {
  if (!fits(value)) throw optionError(place, `expected ${expected}, actual ${describe(value)}`);
};

/**
 * Checks each option against its rule. Returns a copy without the options that are undefined.
 * @param owner what the options belong to, such as `a world`.
 * @throws UsageError for an unknown option, an invalid value, or a missing required one.
 */
export const enforceOptionRules = <Options extends object>(
  options: Options,
  owner: string,
  rules: Readonly<Record<string, Rule>>,
  required: readonly (keyof Options & string)[] = [],
): Options => {
  if (!isRecord(options)) throw new UsageError(`the options of ${owner} must be an object`);

  const entries = Object.entries(options).filter(([, value]) => value !== undefined);
  const known = Object.keys(rules);
  for (const [name, value] of entries) {
    if (!known.includes(name)) throw new UsageError(unknownName("option", name, known));
    enforceRule(rules[name]!, value, name, describeInput);
  }

  const missing = required.find((name) => options[name] === undefined);
  if (missing !== undefined)
    throw new UsageError(`${owner} needs the option ${missing}: ${rules[missing]![0]}`);
  return Object.fromEntries(entries) as Options;
};

/** Formats any value for an error message: as JSON if possible, and otherwise by its kind. */
export const describeInput = (value: unknown): string => {
  if (typeof value === "function") return "a function";
  if (Array.isArray(value) && value.some(isFunction)) return "a list with functions";
  if (ArrayBuffer.isView(value)) return "bytes";
  if (typeof value === "number" || typeof value === "bigint") return String(value);
  try {
    return JSON.stringify(value) ?? typeof value;
  } catch {
    return "an object";
  }
};
