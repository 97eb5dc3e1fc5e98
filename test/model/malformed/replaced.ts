/** Generates malformed variants of a value by replacing one part at a time, at every depth. */
import { isSchema } from "../../../models/language/schema-tree.ts";

/** The path of property names from the root of a value to one of its parts. */
export type Path = readonly string[];

const isParted = (value: unknown): value is object =>
  typeof value === "object" && value !== null && !isSchema(value);

/** The paths of all parts of a value, outermost first. Schemas are treated as leaves. */
const pathsIn = (value: unknown): readonly Path[] =>
  isParted(value)
    ? Object.entries(value).flatMap(([name, part]) => [
        [name],
        ...pathsIn(part).map((path) => [name, ...path]),
      ])
    : [];

/** Copies a value, replacing the part at the given path. */
const replaced = (value: unknown, [name, ...rest]: Path, part: unknown): unknown => {
  if (name === undefined) return part;
  const inner = replaced((value as Record<string, unknown>)[name], rest, part);
  if (Array.isArray(value)) return value.with(Number(name), inner);
  return { ...(value as object), [name]: inner };
};

const not = (): never => {
  throw new Error("not today");
};
const VALUES: Readonly<Record<string, unknown>> = {
  null: null,
  undefined,
  "a number": 7,
  "a text": "odd",
  "an empty record": {},
  "a list of null": [null],
};
const REPLACEMENTS: Readonly<Record<string, unknown>> = {
  ...VALUES,
  "a function that throws": not,
  "a function that fails later": () => Promise.reject(new Error("not today")),
  ...Object.fromEntries(
    Object.entries({ ...VALUES, "a promise": Promise.resolve(7) }).map(([name, value]) => [
      `a function that returns ${name}`,
      () => value,
    ]),
  ),
};

/** The number of parts of a function's return value to corrupt, one at a time. */
const RESULT_PARTS = 6;

type Call = (...given: readonly unknown[]) => unknown;

/**
 * Wraps a function so that one nested value in its result, chosen by the index `at`, is replaced.
 */
const corrupting =
  (call: Call, at: number, part: unknown): Call =>
  (...given) => {
    const result = call(...given);
    const path = pathsIn(result)[at];
    return path === undefined ? result : replaced(result, path, part);
  };

/** All variants of a value with exactly one malformed part, each with a description. */
export const malformedVariants = (
  whole: object,
): readonly { readonly what: string; readonly odd: () => unknown }[] =>
  pathsIn(whole).flatMap((path) => {
    const instead = (what: string, part: unknown) => ({
      what: `${path.join(".")}: ${what}`,
      odd: () => replaced(whole, path, part),
    });
    const others = Object.entries(REPLACEMENTS).map(([name, part]) => instead(name, part));
    const own = path.reduce<unknown>((value, name) => Reflect.get(value as object, name), whole);
    if (typeof own !== "function" || isSchema(own)) return others;
    const results = Array.from({ length: RESULT_PARTS }, (_, at) =>
      Object.entries(VALUES).map(([name, part]) =>
        instead(`${name} in part ${at} of its result`, corrupting(own as Call, at, part)),
      ),
    );
    return [...others, ...results.flat()];
  });
