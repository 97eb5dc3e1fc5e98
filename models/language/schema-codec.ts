/** Validates, decodes and encodes values by their schemas, and words what is wrong in one line. */
import * as E from "#strategos/effect";
import type { Schema as S } from "./schema.ts";
import { librarySchemaOf, schemaArgument, unwrappingErrors } from "./schema-tree.ts";

/** A value that does not fit its schema. `path` leads to the offending part. */
export class SchemaMismatch extends TypeError {
  readonly path: readonly PropertyKey[];

  constructor(path: readonly PropertyKey[], message: string) {
    super(message);
    this.path = path;
  }
}

interface ParseOptions {
  /** By default, fields that the schema lacks are dropped. */
  readonly onExcessProperty?: "error";
}

const CALL = "codecOf(S.Struct({ ... }))";

/** Returns a function that decodes JSON data. That function throws a `SchemaMismatch`. */
export const decoderOf = <Value>(schema: S.Schema<Value, unknown>, options?: ParseOptions) =>
  throwing(
    E.decodeUnknownResult(
      schemaArgument(schema, CALL) as E.Codec<Value, unknown>,
      withInput(options),
    ),
  );

/** Returns a function that encodes a value as JSON data. That function throws a `SchemaMismatch`. */
export const encoderOf = <Json>(schema: S.Schema<unknown, Json>) =>
  throwing(
    E.encodeUnknownResult(schemaArgument(schema, CALL) as E.Codec<unknown, Json>, withInput()),
  );

/** Validates a value that needs no decoding, such as a real `Set`. @throws SchemaMismatch */
export const assertFits = (schema: S.Schema.AnyNoContext, value: unknown): void => {
  const options = withInput({ onExcessProperty: "error" });
  throwing(E.decodeUnknownResult(E.toType(librarySchemaOf(schema)), options))(value);
};

const withInput = (options?: ParseOptions) => ({ ...options, reportInput: true });

const throwing = <Output>(parse: (input: unknown) => E.Result<Output, E.Issue>) => {
  const run = unwrappingErrors(parse);
  return (input: unknown): Output => {
    const result = run(input);
    if (result._tag === "Success") return result.success;
    throw mismatchOf(result.failure);
  };
};

const mismatchOf = (issue: E.Issue): SchemaMismatch => {
  // Of a union's alternatives, the one that failed deepest is the one that was meant.
  const { path = [], message } = format(issue).issues.reduce((deepest, other) =>
    (other.path?.length ?? 0) > (deepest.path?.length ?? 0) ? other : deepest,
  );
  const line = message.replace(", got ", ", actual ").replaceAll(/\s+/g, " ");
  return new SchemaMismatch(path as readonly PropertyKey[], line);
};

const format = /* @__PURE__ */ E.makeFormatterStandardSchemaV1({
  leafHook: (issue) => {
    if (issue._tag === "MissingKey") return "is missing";
    if (issue._tag !== "UnexpectedKey" || issue.ast._tag !== "Objects")
      return E.defaultLeafHook(issue);
    const names = issue.ast.propertySignatures.map(({ name }) => JSON.stringify(name));
    return `is unexpected, expected: ${names.join(" | ") || "never"}`;
  },
});
