/**
 * Building blocks for the schemas of reports. Each report is declared once, as the fields of a
 * schema, and its TypeScript type is derived from them. Editors show a field's comment, while the
 * JSON Schemas in `docs/schemas` show its description, so many fields have both. Code that parses
 * no JSON imports only the types, and so does not load the schema library.
 */
import * as E from "#strategos/effect";
import { Schema as S } from "../../models/language/schema.ts";
import { librarySchemaOf, markedSchema } from "../../models/language/schema-tree.ts";

/**
 * A JSON value, as reports contain them. A model's sets appear as sorted arrays, and its maps as
 * sorted arrays of pairs.
 * @category Traces
 */
export type Json =
  | string
  | number
  | boolean
  | null
  | readonly Json[]
  | { readonly [field: string]: Json };

/** A number that JSON can hold. */
export const Finite: S.Schema<number> = markedSchema(E.Finite);

export const NonNegative: S.Schema<number> = markedSchema(
  E.Finite.check(E.isGreaterThanOrEqualTo(0, { expected: "a non-negative number" })),
);

export const count: S.Schema<number> = markedSchema(
  E.Int.check(
    E.isGreaterThanOrEqualTo(0, { identifier: "Count", expected: "a whole number from 0" }),
  ),
);

export const Anything: S.Schema<unknown> = markedSchema(E.Unknown);

const NestedJson: S.Schema<Json> = markedSchema(E.suspend(() => librarySchemaOf(JsonValue)));

export const JsonValue: S.Schema<Json> = S.Union(
  S.String,
  Finite,
  S.Boolean,
  S.Null,
  S.Array(NestedJson),
  S.Record({ key: S.String, value: NestedJson }),
).annotations({ identifier: "Json", description: "Sets are sorted arrays, maps arrays of pairs." });

export const Text = S.NullOr(S.String);
export const Texts = S.Array(S.String);

export const recordOf = <A, I>(
  value: S.Schema<A, I>,
): S.Schema<Readonly<Record<string, A>>, Readonly<Record<string, I>>> =>
  S.Record({ key: S.String, value });

/** Declares an object that has these fields, and any others. */
export const openStruct = <A>(fields: S.Struct.Fields): S.Schema<A> => {
  const known = librarySchemaOf(S.Struct(fields)) as E.Struct<{}>;
  return markedSchema(E.StructWithRest(known, [E.Record(E.String, librarySchemaOf(JsonValue))]));
};

/** Copies the fields of a report, except for some. */
export const omitting = <Fields extends object, Name extends keyof Fields>(
  fields: Fields,
  ...names: readonly Name[]
): Omit<Fields, Name> => {
  const kept = Object.entries(fields).filter(([name]) => !names.includes(name as Name));
  return Object.fromEntries(kept) as Omit<Fields, Name>;
};

/** Attaches the description that the published JSON Schema shows for a field. */
export const described = <X extends S.Struct.Field>(field: X, description?: string): X => {
  if (description === undefined) return field;
  return markedSchema(librarySchemaOf(field).annotateKey({ description }));
};

/** Declares a field of a report that may be absent, but is never `undefined`. */
export const optional = <X extends S.Schema.AnyNoContext>(
  schema: X,
  description?: string,
): S.Optional<X["Type"], X["Encoded"]> =>
  markedSchema(E.optionalKey(librarySchemaOf(described(schema, description))));

/**
 * Declares a field that current reports always have. If a file from an earlier release lacks the
 * field, decoding fills in `value`.
 */
export const defaulted = <X extends S.Schema.AnyNoContext>(
  schema: X,
  value: X["Type"],
  description?: string,
): S.Schema<X["Type"], unknown> => {
  const withDefault = E.withDecodingDefaultTypeKey<E.Codec<unknown>>(E.succeed(value));
  return markedSchema(withDefault(librarySchemaOf(described(schema, description))));
};

/**
 * The TypeScript type of a record with the given schema fields.
 * If `Fields` includes fields from another file by `...spread`, the generated `.d.ts` loses their
 * doc comments. To keep the comments, also extend that file's interface, and list it first:
 * `interface WorldStep extends Step, Decoded<typeof worldStepFields>`.
 */
export type Decoded<Fields extends S.Struct.Fields> = S.Struct.Type<Fields>;

/**
 * Like `S.Struct`, but typed as the named interface `A`, which must extend
 * `Decoded<typeof fields>`. Editors and `.d.ts` files then show the interface's name instead of
 * repeating all its fields.
 * @param identifier the name of the definition in the published JSON Schema.
 */
export const struct = <A>(
  fields: { readonly [Key in keyof A]: S.Struct.Field },
  identifier?: string,
): S.Schema<A, unknown> => {
  const schema: S.Schema.AnyNoContext = S.Struct(fields);
  return identifier === undefined ? schema : schema.annotations({ identifier });
};
