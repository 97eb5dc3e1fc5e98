/**
 * The parts from which reports are declared. Each report is declared once, as the fields of a schema,
 * and its type is derived from them. Editors show a field's comment; `docs/schemas` has its
 * description. Code that reads no JSON imports only types, and so does not load the schema library.
 */
import { Schema as S } from "@effect/schema";

/** A JSON value. Sets are sorted arrays, maps sorted arrays of pairs. */
export type Json =
  | string
  | number
  | boolean
  | null
  | readonly Json[]
  | { readonly [field: string]: Json };

export const JsonValue: S.Schema<Json> = S.Union(
  S.String,
  S.JsonNumber,
  S.Boolean,
  S.Null,
  S.Array(S.suspend((): S.Schema<Json> => JsonValue)),
  S.Record({ key: S.String, value: S.suspend((): S.Schema<Json> => JsonValue) }),
).annotations({ identifier: "Json", description: "Sets are sorted arrays, maps arrays of pairs." });

export const count = S.NonNegativeInt.annotations({ identifier: "Count", title: "a whole number" });
export const Text = S.NullOr(S.String);
export const Texts = S.Array(S.String);

export const recordOf = <A, I>(
  value: S.Schema<A, I>,
): S.Schema<Readonly<Record<string, A>>, Readonly<Record<string, I>>> =>
  S.Record({ key: S.String, value });

export const described = <X extends S.Schema.Any>(schema: X, description?: string): X =>
  description === undefined ? schema : (schema.annotations({ description }) as X);

/** A field that may be absent. */
export const optional = <X extends S.Schema.Any>(schema: X, description?: string) =>
  S.optionalWith(described(schema, description), { exact: true });

/** A field that every report has, but that files of earlier versions may lack. */
export const defaulted = <X extends S.Schema.Any>(
  schema: X,
  value: S.Schema.Type<X>,
  description?: string,
) => S.optionalWith(described(schema, description), { default: () => value });

/**
 * The type of a record with these fields. Declaration files keep the comments only of fields from the
 * same file, so an interface that has fields of another file first extends their interface.
 */
export type Decoded<Fields extends S.Struct.Fields> = S.Struct.Type<Fields>;

/**
 * The schema of an interface that extends `Decoded<typeof fields>`. Types that contain it then have
 * its name, where they would otherwise repeat all its fields, in editors and in declaration files.
 * @param identifier the name of its definition in a JSON Schema.
 */
export const struct = <A>(
  fields: { readonly [Key in keyof A]: S.Struct.Field },
  identifier?: string,
): S.Schema<A, unknown> => {
  const schema = S.make<A, unknown>(S.Struct(fields as S.Struct.Fields).ast);
  return identifier === undefined ? schema : schema.annotations({ identifier });
};
