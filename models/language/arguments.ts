/**
 * Checks arguments of the functions that make schemas, for models that no compiler has seen. They
 * throw while the model is loaded, so that the stack has the line at fault.
 */
import { Schema as S } from "@effect/schema";

/** Whether a value is a schema or an optional field, of this library or of a related one. */
const hasSyntaxTree = (value: unknown): boolean => "ast" in Object(value);

/** @param call the function that takes the value, with its arguments as they should be written. */
export const expectSchema = (value: unknown, call: string): void => {
  if (!hasSyntaxTree(value)) throw new Error(`expected a schema: write ${call}`);
};

/** Refuses anything but a record of schemas as the argument of `signed`. */
export const expectFields = (fields: object): void => {
  if (S.isSchema(fields))
    throw new Error(
      "signed takes fields, not a schema: write signed({ value: Value }), without S.Struct",
    );
  for (const [name, field] of Object.entries(fields))
    expectSchema(field, `signed({ ${name}: int(0, 1) }), or S.Struct({ ... }) for a nested record`);
};
