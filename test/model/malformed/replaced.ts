/** All ways to put something else in the place of one part of a value, at every depth. */
import { Schema as S } from "@effect/schema";

/** A place in a value, from its root down. */
export type Path = readonly string[];

const isParted = (value: unknown): value is object =>
  typeof value === "object" && value !== null && !S.isSchema(value);

/** Every part of a value that has a name, the outermost first. Schemas have none. */
const pathsIn = (value: unknown): readonly Path[] =>
  isParted(value)
    ? Object.entries(value).flatMap(([name, part]) => [
        [name],
        ...pathsIn(part).map((path) => [name, ...path]),
      ])
    : [];

/** The same value with another part in one place. */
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

/** Parts of what a function answers that are replaced, one at a time. */
const ANSWERED = 6;

type Call = (...given: readonly unknown[]) => unknown;

/** A function in whose answers one part is another; the number of it is taken in turn. */
const answering =
  (call: Call, at: number, part: unknown): Call =>
  (...given) => {
    const answer = call(...given);
    const path = pathsIn(answer)[at];
    return path === undefined ? answer : replaced(answer, path, part);
  };

/** The same value with one odd part in it, at every place, and what that part is. */
export const oddities = (
  whole: object,
): readonly { readonly what: string; readonly odd: () => unknown }[] =>
  pathsIn(whole).flatMap((path) => {
    const instead = (what: string, part: unknown) => ({
      what: `${path.join(".")}: ${what}`,
      odd: () => replaced(whole, path, part),
    });
    const others = Object.entries(REPLACEMENTS).map(([name, part]) => instead(name, part));
    const own = path.reduce<unknown>((value, name) => Reflect.get(value as object, name), whole);
    if (typeof own !== "function" || S.isSchema(own)) return others;
    const answers = Array.from({ length: ANSWERED }, (_, at) =>
      Object.entries(VALUES).map(([name, part]) =>
        instead(`${name} in part ${at} of its answer`, answering(own as Call, at, part)),
      ),
    );
    return [...others, ...answers.flat()];
  });
