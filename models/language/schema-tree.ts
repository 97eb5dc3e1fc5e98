/**
 * Ties our schemas to the syntax trees of `effect`.
 *
 * Invariant: every part of a marked schema was made by our `Schema`. Only `markedSchema` marks a
 * schema, and each constructor refuses unmarked parts. A schema from a user's own `effect` cannot
 * be trusted: there, `Literal("a", "b")` silently means only "a", which would hide violations.
 */
import * as E from "#strategos/effect";

/** A schema, or an optional field of a struct. */
export interface Marked {
  readonly "~strategos": "schema" | "optional";
}

export type Annotations = Readonly<Record<string | symbol, unknown>>;

/** The remedy for a schema that is missing, or comes from another library. */
export const SCHEMA_IMPORT = 'write it with import { Schema } from "strategos/model"';

/** The annotations by which the checker recognises a node id, and the filters that it can invert. */
export const NodeBrandId: unique symbol = Symbol.for("strategos/node-id");
export const IntegerId: unique symbol = Symbol.for("strategos/integer");
export const IntegerRangeId: unique symbol = Symbol.for("strategos/integer-range");
export const LengthRangeId: unique symbol = Symbol.for("strategos/length-range");

/** The annotation by which the checker recognises a schema made by `mixedCertificate`. */
export const MixedCertificateId: unique symbol = Symbol.for("strategos/mixed-certificate");

/**
 * Makes one of our schemas from one of the library. The caller states its type.
 * @param parts further properties, such as a struct's `fields`.
 */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- It is the one cast to our types.
export const markedSchema = <Own extends Marked>({ ast }: E.Codec<unknown>, parts = {}): Own => {
  const schema = E.make<E.Codec<unknown>>(ast);
  const annotations = (added: Annotations) => markedSchema(schema.annotate(added), parts);
  const mark = ast.context?.isOptional ? "optional" : "schema";
  if (ast._tag === "Objects" && ast.checks !== undefined)
    Object.defineProperty(schema, "fields", { get: refuseFields });
  return Object.assign(schema, parts, { annotations, "~strategos": mark }) as unknown as Own;
};

/**
 * The getter of `fields` on a struct that has a filter. If `fields` were undefined there,
 * `S.Struct({ ...Filtered.fields })` would silently have no fields.
 */
const refuseFields = (): never => {
  throw new Error("a schema with a filter has no fields; use the struct before its filter");
};

const markOf = (value: unknown): unknown => Object(value)["~strategos"];

/** Whether a value was made by `Schema`. An optional field is no schema. */
export const isSchema = (value: unknown): value is Marked => markOf(value) === "schema";

export const isOptionalField = (value: unknown): value is Marked => markOf(value) === "optional";

/** Whether a value is a schema or an optional field, of ours or of any version of `effect`. */
export const resemblesSchema = (value: unknown): boolean => "ast" in Object(value);

/** The library's view of one of our schemas. */
export const librarySchemaOf = (schema: Marked): E.Codec<unknown> =>
  schema as unknown as E.Codec<unknown>;

/**
 * Validates an argument of a constructor, and returns the library's view of it.
 * @param call shows the correct usage in the error message.
 */
export const schemaArgument = (value: unknown, call: string): E.Codec<unknown> => {
  if (isSchema(value)) return librarySchemaOf(value);
  if (isOptionalField(value)) throw new Error("only a field of S.Struct can be optional");
  if (resemblesSchema(value)) throw new Error(`a schema of another library; ${SCHEMA_IMPORT}`);
  throw new Error(`expected a schema: write ${call}`);
};

/** Wraps a parser of the library, so that it rethrows what a user's filter or conversion has thrown. */
export const unwrappingErrors =
  <Output>(parse: (input: unknown) => Output) =>
  (input: unknown): Output => {
    try {
      return parse(input);
    } catch (error) {
      throw Object(error).cause?.reasons?.[0]?.defect ?? error;
    }
  };

/** The syntax tree of a schema's values, without the transformations from and to JSON. */
export const treeOf = (schema: Marked): E.AST => E.toType(librarySchemaOf(schema)).ast;

/** The fields of a struct that has no filter; undefined for any other value. */
export const plainFieldsOf = (schema: unknown): object | undefined =>
  Object.getOwnPropertyDescriptor(Object(schema), "fields")?.value;

/** The annotations of a node and of its filters, innermost first. */
const layersOf = (ast: E.AST): readonly Annotations[] =>
  [ast, ...(ast.checks ?? [])].map(({ annotations }) => ({ ...annotations }));

/** The outermost annotation under a key, on a node or on one of its filters. */
export const annotationAt = (ast: E.AST, key: string | symbol): unknown =>
  layersOf(ast).findLast((layer) => key in layer)?.[key];

export const annotationOf = (schema: Marked, key: symbol): unknown =>
  annotationAt(treeOf(schema), key);

export const isNodeId = (ast: E.AST): boolean => annotationAt(ast, NodeBrandId) === true;

const childrenOf = (ast: E.AST): readonly E.AST[] => {
  if (ast._tag === "Objects")
    return [
      ...ast.propertySignatures.map(({ type }) => type),
      ...ast.indexSignatures.flatMap(({ parameter, type }) => [parameter, type]),
    ];
  if (ast._tag === "Arrays") return [...ast.elements, ...ast.rest];
  if (ast._tag === "Union") return ast.types;
  return ast._tag === "Declaration" ? ast.typeParameters : [];
};

/** Whether a schema, or any part of it, has an annotation. */
export const containsAnnotation = (schema: Marked, key: symbol): boolean => {
  const contains = (ast: E.AST): boolean =>
    annotationAt(ast, key) !== undefined || childrenOf(ast).some(contains);
  return contains(treeOf(schema));
};

/** Whether a node of a syntax tree allows exactly one constant, as that of `S.Null` does. */
export const isConstant = ({ _tag }: E.AST): boolean => _tag === "Literal" || _tag === "Null";

/** Describes a schema as plain data, for digests. It covers our annotations, and none of the library's. */
export const describeSchema = (schema: Marked): unknown => describe(treeOf(schema));

const describe = (ast: E.AST): unknown => ({
  type: ast._tag,
  isOptional: ast.context?.isOptional ?? false,
  ...(ast._tag === "Literal" && { literal: ast.literal }),
  ...(ast._tag === "Objects" && { names: ast.propertySignatures.map(({ name }) => name) }),
  ...(ast._tag === "Arrays" && { fixedItems: ast.elements.length }),
  annotations: layersOf(ast).map((layer) =>
    Object.getOwnPropertySymbols(layer).map((key) => [key.description, layer[key]]),
  ),
  children: childrenOf(ast).map(describe),
});
