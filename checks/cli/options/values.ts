/** Parsers for the values of options. They throw `UsageError`. */
import { UsageError } from "../../base/errors.ts";
import { quote } from "../../model/schema/print.ts";

const wrong = (option: string, expected: string, actual: string): UsageError =>
  new UsageError(`${option}: expected ${expected}, actual ${quote(actual)}`);

/** A hint on range syntax, for an error about a value that looks like a range; otherwise empty. */
export const rangeHint = (text: string): string => {
  const [first, last = Number(first) + 2] = text.match(/\d+/g) ?? [];
  const isRangeLike = /^[[(]?\d+\s*(?:-|–|:|,|to|\.{2,})[\d\s.,=<\])]*$|^\.\.+\d+$/.test(text);
  if (!isRangeLike) return "";
  const range = text.startsWith(".") ? `1..${first}` : `${first}..${last}`;
  const list = range.replace("..", ",");
  return `; a range is written ${range}, a list ${list}, and only bounds takes them`;
};

/** Parses a single node or traitor count, with a hint if it looks like a range for `bounds`. */
export const size =
  (option: string) =>
  (text: string): number => {
    const hint = rangeHint(text);
    if (hint !== "") throw new UsageError(wrong(option, "one number", text).message + hint);
    return whole(option, 0)(text);
  };

/** Parses an integer that is at least `min`, and at most `max`. */
export const whole =
  (option: string, min: number, max = Infinity) =>
  (text: string): number => {
    const value = /^\d{1,15}$/.test(text) ? Number(text) : -1;
    if (value < min) throw wrong(option, `a whole number of at least ${min}`, text);
    if (value > max) throw wrong(option, `at most ${max}`, text);
    return value;
  };

export const seconds =
  (option: string) =>
  (text: string): number => {
    const value = /^\d{1,9}(?:\.\d+)?$/.test(text) ? Number(text) : 0;
    if (value <= 0) throw wrong(option, "a number of seconds above 0", text);
    return value;
  };

export const atLeastZero =
  (option: string) =>
  (text: string): number => {
    if (!/^\d{1,9}(?:\.\d+)?$/.test(text)) throw wrong(option, "a number of at least 0", text);
    return Number(text);
  };

export const oneOf =
  <T extends string>(option: string, choices: readonly T[]) =>
  (text: string): T => {
    const chosen = choices.find((choice) => choice === text);
    if (chosen === undefined) throw wrong(option, `one of ${choices.join(", ")}`, text);
    return chosen;
  };

/** Rejects an option that is given twice; `commander` would silently use the second value. */
export const once =
  <T>(option: string, read: (text: string) => T) =>
  (text: string, before: T | undefined): T => {
    if (before !== undefined) throw new UsageError(`${option} is given twice`);
    return read(text);
  };

export const asTyped = (text: string): string => text;

/** Collects the values of an option that can be repeated. */
export const collected = (text: string, before: readonly string[] = []): readonly string[] => [
  ...before,
  text,
];

/** Splits `NAME=VALUE`. The value stays text, since only the model knows its type. */
export const assignment = (text: string): readonly [name: string, value: string] => {
  const at = text.indexOf("=");
  if (at < 1) throw wrong("--param", "NAME=VALUE", text);
  return [text.slice(0, at), text.slice(at + 1)];
};

export const encodingNamed = (typed: string): string => {
  try {
    return new TextDecoder(typed).encoding;
  } catch {
    throw new UsageError(`--encoding: expected a name such as gbk or shift_jis, actual ${typed}`);
  }
};
