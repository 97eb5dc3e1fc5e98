/** Recognises global functions of JavaScript and of `ts-pattern`, and applies native operators. */
import { locateRules } from "../../../base/host/host.ts";
import { nativeMethodsOf } from "../native-methods.ts";

const pureMethodsOf = (holder: "Math" | "Number"): readonly unknown[] =>
  nativeMethodsOf(holder)
    .filter(({ readsEnvironment }) => !readsEnvironment)
    .map(({ name }): unknown => Reflect.get({ Math, Number }[holder], name));

/** Functions that compute a result from plain data, and have no side effects. */
export const PURE_NATIVES: ReadonlySet<unknown> = new Set([
  ...pureMethodsOf("Math"),
  ...pureMethodsOf("Number"),
  isNaN,
  isFinite,
  JSON.stringify,
  JSON.parse,
  Array.of,
]);

/** Functions that list the fields of their first argument in a new array. */
export const LISTING_NATIVES: ReadonlySet<unknown> = new Set([
  Object.keys,
  Object.values,
  Object.entries,
  Object.getOwnPropertySymbols,
  Reflect.ownKeys,
]);

/**
 * The native binary operators. Their operands are typed as numbers, but may be any concrete data.
 */
const BINARY: Readonly<Record<string, (left: number, right: number) => unknown>> = {
  "+": (left, right) => left + right,
  "-": (left, right) => left - right,
  "*": (left, right) => left * right,
  "/": (left, right) => left / right,
  "%": (left, right) => left % right,
  "**": (left, right) => left ** right,
  "<": (left, right) => left < right,
  "<=": (left, right) => left <= right,
  ">": (left, right) => left > right,
  ">=": (left, right) => left >= right,
  "&": (left, right) => left & right,
  "|": (left, right) => left | right,
  "^": (left, right) => left ^ right,
  "<<": (left, right) => left << right,
  ">>": (left, right) => left >> right,
  ">>>": (left, right) => left >>> right,
  // oxlint-disable-next-line eqeqeq
  "==": (left, right) => left == right,
};

/** Applies a binary operator to concrete numbers. Returns undefined for an unsupported operator. */
export const computeConstant = (operator: string, left: number, right: number): unknown =>
  BINARY[operator]?.(left, right);

/** Whether a function belongs to `ts-pattern`, whose `match` models use in place of `switch`. */
export const isOfTsPattern = (callee: object): boolean =>
  /node_modules.ts-pattern[/\\]/.test(locateRules([callee])[0] ?? "");
