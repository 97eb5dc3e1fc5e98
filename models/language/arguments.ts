/**
 * Validates the arguments of the language's functions, for models that were not type-checked. The
 * checks throw, so the report has the offending line, or the rule.
 */
import { isSchema, resemblesSchema, schemaArgument } from "./schema-tree.ts";

/** Throws the error for a wrong argument. `call` shows the correct usage. */
export function refuse(expected: string, call: string): never {
  throw new Error(`expected ${expected}: write ${call}`);
}

/** Throws the error for a misuse that the checker recognises by its class. */
export function refuseWith(error: Error): never {
  throw error;
}

/** Whether a value is an object other than a list, set or map. */
export const isRecord = (value: unknown): boolean =>
  typeof value === "object" && value !== null && !(Symbol.iterator in value);

/** Throws unless `value` is a schema. `call` shows the correct usage in the error message. */
export const expectSchema = (value: unknown, call: string): void =>
  void schemaArgument(value, call);

/** Throws unless the argument of `signed` is a record of schemas. */
export const expectFields = (fields: object): void => {
  if (isSchema(fields))
    throw new Error(
      "signed takes fields, not a schema: write signed({ value: Value }), without S.Struct",
    );
  if (!isRecord(fields)) refuse("fields", "signed({ value: Value })");
  for (const [name, field] of Object.entries(fields))
    if (!resemblesSchema(field))
      refuse(
        "a schema",
        `signed({ ${name}: int(0, 1) }), or S.Struct({ ... }) for a nested record`,
      );
};

/** Throws unless all values are functions. `call` shows the correct usage in the error message. */
export const expectFunctions = (values: readonly unknown[], call: string): void => {
  if (values.some((value) => typeof value !== "function")) refuse("a function", call);
};

/** Throws unless `table` is a record of functions. An undefined one counts as absent. */
export const expectTable = (table: unknown, call: string): void => {
  if (!isRecord(table)) refuse("a record of functions", call);
  for (const [name, value] of Object.entries(table as object))
    if (value !== undefined && typeof value !== "function") refuse(`a function as ${name}`, call);
};

/** Throws unless `bound` is a number or a text. The engine checks its value, given the parameters. */
export const expectBound = (bound: unknown, what: string, call: string): void => {
  if (typeof bound !== "number" && typeof bound !== "string")
    refuse(`a number or a parameter's name as ${what}`, call);
};

/**
 * Throws if there are arguments that would be ignored, except for the index and the list that
 * `map` and `reduce` add.
 */
export const expectNoMore = (extra: readonly unknown[], call: string): void => {
  if (extra.every((argument) => argument === undefined)) return;
  if (typeof extra.at(-2) !== "number" || !Array.isArray(extra.at(-1)))
    refuse("fewer arguments", call);
};

/** Whether a value was built by `always` or a function like it. */
export const isProperty = (value: unknown): boolean =>
  isRecord(value) && typeof (value as { readonly kind?: unknown }).kind === "string";

/**
 * Throws unless the arguments are an observation and one function for each name in `predicates`.
 * Nested properties pass, since the engine knows what to write in their place.
 */
export const expectCondition = (
  name: string,
  predicates: readonly string[],
  given: readonly unknown[],
): void => {
  if (name !== "within" && given.slice(0, predicates.length + 1).some(isProperty)) return;
  const call = `${name}(observe({ ... }), ${predicates.join(", ")})`;
  const [observation, ...rest] = given;
  expectTable(observation, call);
  expectFunctions(
    predicates.map((_, at) => rest[at]),
    call,
  );
  // Other extra arguments are ignored, but a predicate or a property would go unchecked.
  const extra = rest.slice(predicates.length).flat();
  if (extra.some((argument) => typeof argument === "function" || isProperty(argument)))
    refuse("fewer predicates", call);
};

/** Throws unless a recorder has passed on a history variable with this field, and a client. */
export function expectClient(history: unknown, field: string, client: unknown, call: string): void {
  if (!(field in Object(history))) refuse("the history variable first", call);
  if (typeof client !== "string") refuse("the id of a client", call);
}

/** Throws `message` unless the condition is true. */
export function expectThat(condition: boolean, message: string): asserts condition {
  if (!condition) throw new Error(message);
}
