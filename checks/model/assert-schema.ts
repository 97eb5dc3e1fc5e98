/** Validates schemas that a model passes in. */
import { Schema as S, type SchemaAST as AST } from "@effect/schema";
import { SCHEMA_IMPORT, UsageError } from "../base/errors.ts";
import { described } from "./schema/print.ts";

/** @throws UsageError if the value is not a schema, or is from another library or version. */
export const assertSchema = (where: string, schema: unknown): void => {
  if (S.isSchema(schema) && isReadable(schema.ast)) return;
  // Related schema libraries also keep the syntax tree under `ast`.
  const isForeign = (typeof schema === "function" || isObject(schema)) && "ast" in schema;
  throw new UsageError(
    isForeign
      ? `${where}: a schema of another library, or of another version; ${SCHEMA_IMPORT}`
      : `${where}: expected a schema, actual ${described(schema)}`,
  );
};

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null;

/** Whether a schema's whole AST is from this library version; others' nodes lack `toJSON`. */
const isReadable = (ast: AST.AST | undefined): boolean =>
  typeof ast?.toJSON === "function" && partsOf(ast).every(isReadable);

const partsOf = (ast: AST.AST): readonly AST.AST[] => {
  if (ast._tag === "TypeLiteral")
    return [
      ...ast.propertySignatures.map(({ type }) => type),
      ...ast.indexSignatures.flatMap(({ parameter, type }) => [parameter, type]),
    ];
  if (ast._tag === "TupleType") return [...ast.elements, ...ast.rest].map(({ type }) => type);
  if (ast._tag === "Union") return ast.types;
  if (ast._tag === "Declaration") return ast.typeParameters;
  return ast._tag === "Refinement" ? [ast.from] : [];
};
