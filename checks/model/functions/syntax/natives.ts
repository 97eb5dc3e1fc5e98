/** What is known of JavaScript's built-in functions and operators, and of `ts-pattern`. */
import { locateRules } from "../../../base/host/host.ts";

/** The methods of arrays, sets and maps that change their receiver. */
export const MUTATING_METHODS: readonly string[] = [
  ..."push unshift pop shift reverse sort splice fill copyWithin".split(" "),
  ..."add set delete clear getOrInsert getOrInsertComputed".split(" "),
];

const methodsOf = (holder: object, except = ""): readonly unknown[] =>
  Object.getOwnPropertyNames(holder).flatMap((name): unknown =>
    name === except ? [] : [Reflect.get(holder, name)],
  );

/** Functions that compute a result from plain data, and have no side effects. */
export const PURE_NATIVES: ReadonlySet<unknown> = new Set([
  ...methodsOf(Math, "random"),
  ...methodsOf(Number),
  parseInt,
  parseFloat,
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
