/** The filters of `Schema`, which narrow a schema as in `S.Int.pipe(S.between(1, 5))`. */
import * as E from "#strategos/effect";
import {
  type Annotations,
  IntegerRangeId,
  LengthRangeId,
  markedSchema,
  schemaArgument,
} from "./schema-tree.ts";

/** The annotation by which a digest covers what a filter tests. */
const TestId = Symbol.for("strategos/test");

/** What a filter says of a value: false, or a message, rejects it. */
export type FilterResult = boolean | string | undefined;

export interface FilterOptions {
  /** What the filter accepts, such as "an even number". Error messages quote it. */
  readonly description?: string;
}

/** Describes a filter that has no description of its own. */
export const UNDESCRIBED = "a value that its filter accepts";

/** Returns the function that adds a filter to a schema. The caller states its type. */
const narrowing = <Value>(
  holds: (value: Value) => FilterResult,
  expected: string,
  annotations: Annotations = {},
): never => {
  const check = E.makeFilter(holds as (value: unknown) => FilterResult, {
    expected,
    [TestId]: expected,
    ...annotations,
  });
  const narrow = (schema: unknown) =>
    markedSchema(schemaArgument(schema, "Value.pipe(S.filter(...))").check(check));
  return narrow as never;
};

export const filter = (holds: (value: never) => unknown, { description }: FilterOptions = {}) => {
  if (typeof holds !== "function")
    throw new Error("expected a function: write Value.pipe(S.filter((value) => ...))");

  const test = (value: never): FilterResult => {
    const result = holds(value);
    if (result === undefined || typeof result === "boolean" || typeof result === "string")
      return result;
    throw new TypeError("a filter must return true, false or a message");
  };
  return narrowing(test, description ?? UNDESCRIBED, { [TestId]: String(holds) });
};

export const between = (min: number, max: number) =>
  narrowing((value: number) => value >= min && value <= max, `a number between ${min} and ${max}`, {
    [IntegerRangeId]: { min: Math.ceil(min), max: Math.floor(max) },
  });

export const lessThan = (limit: number) =>
  narrowing((value: number) => value < limit, `a number less than ${limit}`, {
    [IntegerRangeId]: { min: -Infinity, max: Math.ceil(limit) - 1 },
  });

export const nonNegative = () =>
  narrowing((value: number) => value >= 0, "a non-negative number", {
    [IntegerRangeId]: { min: 0, max: Infinity },
  });

export const betweenBigInt = (min: bigint, max: bigint) =>
  narrowing((value: bigint) => value >= min && value <= max, `a bigint between ${min} and ${max}`);

const lengthIn = (min: number, max: number, expected: string) =>
  narrowing(({ length }: ArrayLike<unknown>) => length >= min && length <= max, expected, {
    [LengthRangeId]: { min: Math.ceil(min), max: Math.floor(max) },
  });

export const minItems = (min: number) =>
  lengthIn(min, Infinity, `an array of at least ${min} item(s)`);

export const maxItems = (max: number) => lengthIn(0, max, `an array of at most ${max} item(s)`);

export const maxLength = (max: number) =>
  lengthIn(0, max, `a string at most ${max} character(s) long`);

export const length = (exact: number) =>
  lengthIn(exact, exact, `a string ${exact} character(s) long`);

export const pattern = (regExp: RegExp, { description }: FilterOptions = {}) =>
  narrowing(
    (text: string) => text.search(regExp) >= 0,
    description ?? `a string matching the pattern ${regExp.source}`,
    { [TestId]: String(regExp) },
  );
