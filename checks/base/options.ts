/** Validates the options of library functions, for callers that no compiler checks. */
import { UsageError } from "./errors.ts";
import { unknownName } from "./names.ts";
import { isRecord } from "./values.ts";

export type Rule = readonly [expected: string, fits: (value: unknown) => boolean];

export const isPositive = (value: unknown): boolean =>
  typeof value === "number" && value > 0 && value < 2 ** 31;
export const isWhole = (value: unknown, least: number): boolean =>
  typeof value === "number" && Number.isInteger(value) && value >= least && value < 2 ** 32;
export const isListOf = (value: unknown, fits: (one: unknown) => boolean): boolean =>
  Array.isArray(value) && value.every(fits);
export const isText = (value: unknown): boolean => typeof value === "string";
export const isFunction = (value: unknown): boolean => typeof value === "function";

export const whole = (least: number): Rule => [
  `a whole number of at least ${least}`,
  (value) => isWhole(value, least),
];
export const SECONDS: Rule = ["a positive number of seconds", isPositive];
export const SIGNAL: Rule = ["an AbortSignal", (value) => value instanceof AbortSignal];
export const FUNCTION: Rule = ["a function", isFunction];
export const BOOLEAN: Rule = ["true or false", (value) => typeof value === "boolean"];
export const oneOf = (known: readonly string[]): Rule => [
  `one of ${known.join(", ")}`,
  (value) => known.includes(value as string),
];

/**
 * Returns the options without those that are undefined.
 * @param of what the options belong to, such as `a world`.
 * @throws UsageError for an unknown option, an invalid value, or a missing required one.
 */
export const validatedOptions = <Options extends object>(
  options: Options,
  of: string,
  rules: Readonly<Record<string, Rule>>,
  required: readonly (keyof Options & string)[] = [],
): Options => {
  if (!isRecord(options)) throw new UsageError(`the options of ${of} must be an object`);
  const entries = Object.entries(options).filter(([, value]) => value !== undefined);
  const known = Object.keys(rules);
  for (const [name, value] of entries) {
    if (!known.includes(name)) throw new UsageError(unknownName("option", name, known));
    const [expected, fits] = rules[name]!;
    if (!fits(value)) throw new UsageError(`${name}: expected ${expected}, actual ${shown(value)}`);
  }
  const missing = required.find((name) => options[name] === undefined);
  if (missing !== undefined)
    throw new UsageError(`${of} needs the option ${missing}: ${rules[missing]![0]}`);
  return Object.fromEntries(entries) as Options;
};

/** A value as an error message shows it. */
export const shown = (value: unknown): string => {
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
