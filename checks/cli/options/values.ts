/** Parsers for the values of options. They throw `UsageError`. */
import { UsageError } from "../../base/errors.ts";
import { unknownName } from "../../base/names.ts";
import { orNull } from "../../base/values.ts";
import type { QueueAddress } from "../../jobs/queue/connection.ts";
import { quote } from "../../model/schema/print.ts";
import type { Assignment } from "../../reports/render/command-lines.ts";
import {
  faultNames,
  FAULTS,
  type FaultOf,
  findFault,
  type Injector,
} from "../../results/faults.ts";
import { STORE_FAULTS } from "../../results/store-faults.ts";
import type { Json } from "../../results/trace.ts";

/**
 * Converts the text of an option's value.
 * @param option the option's name, such as `--timeout`, for error messages.
 * @throws UsageError if the text is invalid.
 */
export type Parser<Value> = (text: string, option: string) => Value;

/** Builds the error for an invalid value of an option. `actual` is the text that the user typed. */
export const badValue = (option: string, expected: string, actual: string): UsageError =>
  new UsageError(`${option}: expected ${expected}, actual ${quote(actual)}`);

export const asTyped: Parser<string> = (text) => text;

/** Wraps the text in a list, for repeatable options, whose values are merged into one list. */
export const asItem: Parser<readonly string[]> = (text) => [text];

export const commaList: Parser<readonly string[]> = (text, option) => {
  const names = text.split(",").map((name) => name.trim());
  if (names.includes("")) throw badValue(option, "names separated by commas", text);
  return names;
};

export const choice =
  <T extends string>(choices: readonly T[]): Parser<T> =>
  (text, option) => {
    const chosen = choices.find((candidate) => candidate === text.toLowerCase());
    if (chosen === undefined) throw badValue(option, `one of ${choices.join(", ")}`, text);
    return chosen;
  };

/** Parses an integer that is at least `min`, and at most `max`. */
export const wholeNumber =
  (min: number, max = Infinity): Parser<number> =>
  (text, option) => {
    const value = /^\d{1,15}$/.test(text) ? Number(text) : -1;
    if (value < min) throw badValue(option, `a whole number of at least ${min}`, text);
    if (value > max) throw badValue(option, `at most ${max}`, text);
    return value;
  };

export const atLeastZero: Parser<number> = (text, option) => {
  if (!/^\d{1,9}(?:\.\d+)?$/.test(text)) throw badValue(option, "a number of at least 0", text);
  return Number(text);
};

export const fraction: Parser<number> = (text, option) => {
  if (text === "total") return 1;

  const value = /^\d*\.?\d+$/.test(text) ? Number(text) : Infinity;
  if (value > 1) throw badValue(option, "total or a number from 0 to 1", text);
  return value;
};

/**
 * If an invalid value looks like a range, such as `3-5`, returns a suffix for the error message
 * that explains how and where ranges are written. Otherwise returns the empty string.
 */
export const rangeHint = (text: string): string => {
  const [first, last = Number(first) + 2] = text.match(/\d+/g) ?? [];
  const isRangeLike = /^[[(]?\d+\s*(?:-|–|:|,|to|\.{2,})[\d\s.,=<\])]*$|^\.\.+\d+$/.test(text);
  if (!isRangeLike) return "";

  const range = text.startsWith(".") ? `1..${first}` : `${first}..${last}`;
  const list = range.replace("..", ",");
  return `; a range is written ${range}, a list ${list}, and only bounds takes them`;
};

/**
 * Parses a number of nodes or traitors. For a range such as `3-5`, the error adds that only the
 * `bounds` command accepts ranges.
 */
export const size: Parser<number> = (text, option) => {
  const hint = rangeHint(text);
  if (hint !== "") throw new UsageError(badValue(option, "one number", text).message + hint);
  return wholeNumber(0)(text, option);
};

const MILLISECONDS = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

/**
 * The range checks for options that take a duration. Each key, such as "above 0", is also the text
 * with which the error message describes valid values.
 */
const RANGES = {
  "above 0": (value: number) => value > 0,
  "of at least 0": (value: number) => value >= 0,
  "that is whole and above 0": (value: number) => value > 0 && Number.isInteger(value),
};

/** Parses `500ms`, `20s`, `5m` or `1h`. A bare number is in `unit`, and so is the result. */
export const time =
  (unit: "s" | "ms", range: keyof typeof RANGES = "above 0"): Parser<number> =>
  (text, option) => {
    const [, number, suffix = unit] = /^(\d{1,15}(?:\.\d+)?)(ms|s|m|h)?$/.exec(text) ?? [];
    const factor = MILLISECONDS[suffix as keyof typeof MILLISECONDS] / MILLISECONDS[unit];
    // Rounded, since 1.1 * 1000 is not 1100 in floating point.
    const value = factor === 1 ? Number(number) : Number((Number(number) * factor).toFixed(6));
    if (RANGES[range](value)) return value;

    const expected = `a number of ${unit === "s" ? "seconds" : "milliseconds"} ${range}`;
    throw badValue(option, `${expected}, or a time such as 500ms, 20s or 5m`, text);
  };

export const seconds = time("s");

/** Splits `NAME=VALUE`. The value stays text, since only the model knows its type. */
export const assignment: Parser<readonly Assignment[]> = (text, option) => {
  const equalsIndex = text.indexOf("=");
  if (equalsIndex < 1) throw badValue(option, "NAME=VALUE", text);
  return [[text.slice(0, equalsIndex), text.slice(equalsIndex + 1)]];
};

export const encodingName: Parser<string> = (text, option) => {
  const decoder = orNull(() => new TextDecoder(text));
  if (decoder !== null) return decoder.encoding;
  throw new UsageError(`${option}: expected a name such as gbk or shift_jis, actual ${text}`);
};

/**
 * Splits each `NAME[.HOST][=N]` of a comma-separated list into the fault's canonical `name` and the
 * unparsed rest, `budget`, such as ".server=2".
 */
const splitFaults = <I extends Injector>(text: string, option: string, injector: I) =>
  commaList(text, option).map((item) => {
    const [typedName = ""] = item.split(/[.=]/);
    const name = findFault(typedName, injector) ?? findFault(typedName.toLowerCase(), injector);
    if (name === undefined)
      throw new UsageError(`${option}: ${unknownName("fault", typedName, faultNames(injector))}`);
    return { name, budget: item.slice(typedName.length) };
  });

/** Parses `--fault` for the simulator. Names are normalised; suffixes such as `=2` are kept. */
export const worldFaults: Parser<readonly string[]> = (text, option) =>
  splitFaults(text, option, "simulator").map(({ name, budget }) => name + budget);

/** The faults of a model's scenario by name, as in `lost-reply`, each with its key in `faults`. */
export const MODEL_FAULT_KEYS: ReadonlyMap<string, string> = new Map([
  ...faultNames("checker").map((name) => [name, FAULTS[name].key] as const),
  ...STORE_FAULTS.map(({ kind, key }) => [kind, key] as const),
]);

/** Parses `--fault` for a model, as `worldFaults` does for a world. */
export const modelFaults: Parser<readonly string[]> = (text, option) =>
  commaList(text, option).map((item) => {
    const [typed = ""] = item.split(/[.=]/);
    const name =
      findFault(typed, "checker") ??
      STORE_FAULTS.find(({ kind, key }) => typed === kind || typed === key)?.kind;
    if (name !== undefined) return name + item.slice(typed.length);
    throw new UsageError(`${option}: ${unknownName("fault", typed, [...MODEL_FAULT_KEYS.keys()])}`);
  });

/** Parses `--fault` for tests of real processes, which reject a budget as in `crash=2`. */
export const processFaults =
  <I extends Injector>(injector: I): Parser<readonly FaultOf<I>[]> =>
  (text, option) =>
    splitFaults(text, option, injector).map(({ name, budget }) => {
      if (budget === "") return name;
      const why = "only a world has budgets, and here faults recur until --time-limit";
      throw new UsageError(`${option}: write ${name} without ${quote(budget)}: ${why}`);
    });

/**
 * The defaults of the settings in the URL of `--queue`. A silent worker loses its job after `lease`
 * seconds, and the server keeps an abandoned run for `expiry` seconds. `size` limits the bytes that
 * a run's jobs and results take on the server; -1 means no limit.
 */
const DEFAULT_QUEUE_SETTINGS = { lease: 30, expiry: 7 * 24 * 3_600, size: -1 };

/**
 * Parses the URL of `--queue`, whose query may hold settings: `nats://host?lease=60`. Error
 * messages never repeat the URL, which may hold a secret.
 */
export const queueAddress: Parser<QueueAddress> = (text, option) => {
  if (text.includes("@"))
    throw new UsageError(
      `${option}: other users can read a command line, so keep credentials out of the URL: set ` +
        "NATS_USER and NATS_PASSWORD, NATS_TOKEN, NATS_NKEY or NATS_CREDS",
    );
  if (!/^(?:nats|tls):\/\/[^/?#,]+\/?(?:\?[^#]*)?$/.test(text) || !URL.canParse(text))
    throw new UsageError(`${option}: expected nats://HOST[:PORT], or tls://HOST[:PORT]`);

  const { protocol, host, searchParams } = new URL(text);
  const given = [...searchParams].map(([name, value]) => {
    if (!Object.hasOwn(DEFAULT_QUEUE_SETTINGS, name))
      throw new UsageError(
        `${option}: ${unknownName("setting", name, Object.keys(DEFAULT_QUEUE_SETTINGS))}`,
      );
    const parse = name === "size" ? wholeNumber(1) : time("s", "that is whole and above 0");
    return [name, parse(value, `${option}: ${name}`)];
  });

  const url = `${protocol}//${host}`;
  const hasSettings = given.length > 0;
  return { url, hasSettings, ...DEFAULT_QUEUE_SETTINGS, ...Object.fromEntries(given) };
};

/** Parses `--initial` as JSON, falling back to an unquoted string. */
export const parseInitialValue = (text: string): Json => {
  try {
    return JSON.parse(text);
  } catch {
    if (!/^\s*["[{]/.test(text)) return text;
    throw new UsageError(`--initial: expected JSON or an unquoted string, actual ${text}`);
  }
};
