/**
 * The filters of `Schema`, which narrow a schema as in `S.Int.pipe(S.between(1, 5))`.
 *
 * Each validates its arguments and its schema. A misapplied filter would reject every value, and the
 * checker would then never try those values in a request or a forged message.
 */
import * as E from "#strategos/effect";
import { expectFunctions, refuse } from "./arguments.ts";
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

interface Narrowing<Value> {
  /** The correct usage, for error messages. */
  readonly call: string;
  /** The type of values that the filter can test; any if absent. */
  readonly type?: "number" | "bigint" | "string" | "array";
  readonly holds: (value: Value) => FilterResult;
  readonly expected: string;
  readonly annotations?: Annotations;
}

/** Returns the function that adds a filter to a schema. The caller states its type. */
const narrowing = <Value>({
  call,
  type,
  holds,
  expected,
  annotations,
}: Narrowing<Value>): never => {
  const check = E.makeFilter(holds as (value: unknown) => FilterResult, {
    expected,
    [TestId]: expected,
    ...annotations,
  });
  const narrow = (value: unknown) => {
    const schema = schemaArgument(value, `Value.pipe(${call})`);
    if (type !== undefined && !hasType(schema.ast, type))
      throw new Error(`${call} needs a schema of ${type}s; use S.filter((value) => ...)`);
    return markedSchema(schema.check(check));
  };
  return narrow as never;
};

const hasType = (ast: E.AST, type: string): boolean => {
  if (ast._tag === "Union") return ast.types.every((member) => hasType(member, type));
  if (ast._tag === "Literal") return typeof ast.literal === type;
  return (ast._tag === "Arrays" ? "array" : ast._tag.toLowerCase()) === type;
};

const expectAll = (type: "number" | "bigint", values: readonly unknown[], call: string): void => {
  if (values.some((value) => typeof value !== type || Number.isNaN(value)))
    refuse(`a ${type} as each bound`, call);
};

export const filter = (holds: (value: never) => unknown, { description }: FilterOptions = {}) => {
  const call = "S.filter((value) => ...)";
  expectFunctions([holds], call);

  const test = (value: never): FilterResult => {
    const result = holds(value);
    if (result === undefined || typeof result === "boolean" || typeof result === "string")
      return result;
    throw new TypeError("a filter must return true, false or a message");
  };
  const annotations = { [TestId]: String(holds) };
  return narrowing({ call, holds: test, expected: description ?? UNDESCRIBED, annotations });
};

const numberIn = (min: number, max: number, call: string, expected: string) => {
  expectAll("number", [min, max], call);
  return narrowing({
    call,
    type: "number",
    holds: (value: number) => value >= min && value <= max,
    expected,
    annotations: { [IntegerRangeId]: { min: Math.ceil(min), max: Math.floor(max) } },
  });
};

export const between = (min: number, max: number) =>
  numberIn(min, max, "S.between(1, 5)", `a number between ${min} and ${max}`);

export const nonNegative = () => numberIn(0, Infinity, "S.nonNegative()", "a non-negative number");

export const lessThan = (limit: number) => {
  const call = "S.lessThan(5)";
  expectAll("number", [limit], call);
  return narrowing({
    call,
    type: "number",
    holds: (value: number) => value < limit,
    expected: `a number less than ${limit}`,
    annotations: { [IntegerRangeId]: { min: -Infinity, max: Math.ceil(limit) - 1 } },
  });
};

export const betweenBigInt = (min: bigint, max: bigint) => {
  const call = "S.betweenBigInt(1n, 5n)";
  expectAll("bigint", [min, max], call);
  return narrowing({
    call,
    type: "bigint",
    holds: (value: bigint) => value >= min && value <= max,
    expected: `a bigint between ${min} and ${max}`,
  });
};

const lengthIn = (min: number, max: number, usage: Omit<Narrowing<unknown>, "holds">) => {
  expectAll("number", [min, max], usage.call);
  return narrowing({
    ...usage,
    holds: ({ length }: ArrayLike<unknown>) => length >= min && length <= max,
    annotations: { [LengthRangeId]: { min: Math.ceil(min), max: Math.floor(max) } },
  });
};

export const minItems = (min: number) =>
  lengthIn(min, Infinity, {
    call: "S.minItems(1)",
    type: "array",
    expected: `an array of at least ${min} item(s)`,
  });

export const maxItems = (max: number) =>
  lengthIn(0, max, {
    call: "S.maxItems(3)",
    type: "array",
    expected: `an array of at most ${max} item(s)`,
  });

export const maxLength = (max: number) =>
  lengthIn(0, max, {
    call: "S.maxLength(64)",
    type: "string",
    expected: `a string at most ${max} character(s) long`,
  });

export const length = (exact: number) =>
  lengthIn(exact, exact, {
    call: "S.length(64)",
    type: "string",
    expected: `a string ${exact} character(s) long`,
  });

export const pattern = (regExp: RegExp, { description }: FilterOptions = {}) => {
  const call = "S.pattern(/^[a-z]+$/)";
  if (typeof regExp?.source !== "string") refuse("a regular expression", call);
  return narrowing({
    call,
    type: "string",
    holds: (text: string) => text.search(regExp) >= 0,
    expected: description ?? `a string matching the pattern ${regExp.source}`,
    annotations: { [TestId]: String(regExp) },
  });
};
