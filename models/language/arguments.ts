/**
 * Validates the arguments of the language's functions, for models that were not type-checked. The
 * checks throw, so the report has the offending line, or the rule.
 */
import { Schema as S } from "@effect/schema";

/** Whether a value is a schema or an optional field, of this library or of a related one. */
const hasSyntaxTree = (value: unknown): boolean => "ast" in Object(value);

/** Throws unless `value` is a schema. `call` shows the correct usage in the error message. */
export const expectSchema = (value: unknown, call: string): void => {
  if (!hasSyntaxTree(value)) throw new Error(`expected a schema: write ${call}`);
};

/** Throws unless the argument of `signed` is a record of schemas. */
export const expectFields = (fields: object): void => {
  if (S.isSchema(fields))
    throw new Error(
      "signed takes fields, not a schema: write signed({ value: Value }), without S.Struct",
    );
  for (const [name, field] of Object.entries(fields))
    expectSchema(field, `signed({ ${name}: int(0, 1) }), or S.Struct({ ... }) for a nested record`);
};

/** Throws unless all values are functions. `call` shows the correct usage in the error message. */
export const expectFunctions = (values: readonly unknown[], call: string): void => {
  if (values.some((value) => typeof value !== "function"))
    throw new Error(`expected a function: write ${call}`);
};

/** Throws `message` unless the condition is true. */
export function expectThat(condition: boolean, message: string): asserts condition {
  if (!condition) throw new Error(message);
}
