/**
 * Translates a schema to the checker's own representation, `Shape`. Only this file and its helpers
 * depend on the schema library.
 */
import { Option, Schema as S, SchemaAST as AST } from "@effect/schema";
import { CountdownId, PeerId, SignedId } from "../../../models/language/protocol.ts";
import { StoreVersionId } from "../../../models/language/store-version.ts";
import { UsageError } from "../../base/errors.ts";
import { callUser } from "../../base/host/host.ts";
import {
  UNBOUNDED_RANGE,
  declaredBounds,
  isIntegerRefinement,
  type ResolvedBounds,
  rangeOfLength,
  rangeOfNumber,
  resolveBounds,
} from "./bounds.ts";
import { bareShapes } from "./members.ts";
import type { Field, Literal, Shape, StructShape } from "./shape.ts";
import { fieldPath, itemPath } from "./wording.ts";

/**
 * Converts a schema to a `Shape`, resolving the bounds that refer to parameters.
 * @throws UsageError for types that a state cannot contain, and for non-integer bounds.
 */
export const shapeOf = (schema: S.Schema.AnyNoContext, parameters: object): Shape =>
  read(AST.typeAST(schema.ast), { path: "", parameters });

export const shapeOfFields = (fields: S.Struct.Fields, parameters: object): Shape =>
  read(AST.typeAST(S.Struct(fields).ast), { path: "", parameters });

interface ReadContext {
  readonly path: string;
  readonly parameters: object;
}

const read = (ast: AST.AST, context: ReadContext): Shape => {
  if (isNode(ast)) return ast.annotations[PeerId] === true ? PEER : { kind: "node" };
  if (isUnsupported(ast)) return refuse(UNSUPPORTED[ast._tag], context);
  switch (ast._tag) {
    case "Literal":
      return { kind: "literal", values: [literalOf(ast.literal, context)] };
    case "BooleanKeyword":
      return { kind: "literal", values: [false, true] };
    case "Enums":
      return { kind: "literal", values: [...new Set(ast.enums.map(([, value]) => value))] };
    case "StringKeyword":
      return { kind: "string" };
    case "Refinement":
      return readRefinement(ast, context);
    case "TypeLiteral":
      return ast.indexSignatures.length === 0 ? readStruct(ast, context) : readRecord(ast, context);
    case "TupleType":
      return ast.rest.length === 0 ? readTuple(ast, context) : readList(ast, context);
    case "Union":
      return readUnion(ast, context);
    case "Declaration":
      return readCollection(ast, context);
  }
};

const PEER: Shape = { kind: "node", peer: true };

const UNSUPPORTED = {
  AnyKeyword: "a value of type any; use a schema such as S.Literal(...) or int(min, max)",
  BigIntKeyword: "a bigint; use int(min, max)",
  NeverKeyword: "a value of type never",
  NumberKeyword: "a non-integer number type; use int(min, max)",
  ObjectKeyword: "an object without a schema; use S.Struct({ ... })",
  Suspend: "a value of a recursive schema",
  SymbolKeyword: "a symbol",
  TemplateLiteral: "a template literal",
  Transformation: "a transformation",
  UndefinedKeyword: "undefined; use null or an optional field",
  UniqueSymbol: "a symbol",
  UnknownKeyword: "an unknown value; use a schema such as S.Literal(...) or int(min, max)",
  VoidKeyword: "undefined; use null or an optional field",
} as const;

const ALTERNATIVES = new Map([
  ["Date", "; use int(min, max), or a countdown for a deadline"],
  ["Option", "; use S.NullOr(...)"],
  ["HashSet", "; use S.ReadonlySet(...)"],
  ["HashMap", "; use S.ReadonlyMap({ key, value })"],
]);

const isUnsupported = (ast: AST.AST): ast is Extract<AST.AST, { _tag: keyof typeof UNSUPPORTED }> =>
  ast._tag in UNSUPPORTED;

const refuse = (what: string, { path }: ReadContext): never => {
  throw new UsageError(`a state cannot contain ${what}${path === "" ? "" : ` (field ${path})`}`);
};

const isNode = (ast: AST.AST): boolean =>
  Option.exists(AST.getBrandAnnotation(ast), (brands) => brands.includes("NodeId"));

const inItem = (context: ReadContext, index: number | string = ""): ReadContext => ({
  ...context,
  path: itemPath(context.path, index),
});

const literalOf = (literal: AST.LiteralValue, context: ReadContext): Literal => {
  if (typeof literal === "bigint") return refuse("a bigint", context);
  if (typeof literal !== "number" || Number.isFinite(literal)) return literal;
  return refuse(`the number ${literal}`, context);
};

// ── Objects ─────────────────────────────────────────────────────────────────────────────────────

const readStruct = (ast: AST.TypeLiteral, context: ReadContext): Shape => {
  const fields = ast.propertySignatures.map((signature) => readField(signature, context));
  return { kind: "struct", fields, ...signingOf(ast, context) };
};

const signingOf = (ast: AST.AST, context: ReadContext): Pick<StructShape, "signed" | "needed"> => {
  const signed = ast.annotations[SignedId];
  if (signed === null) refuse("a certificate of a schema not built with signed(...)", context);
  if (typeof signed !== "symbol") return {};
  const needed = boundsOf(ast, context);
  return needed === null ? { signed } : { signed, needed: needed.min };
};

const readField = (signature: AST.PropertySignature, context: ReadContext): Field => {
  const name = String(signature.name);
  const inside = { ...context, path: fieldPath(context.path, name) };
  // Reject field names such as `toString`. Every object inherits them, so the checker could not
  // tell whether such a field is absent.
  if (typeof signature.name === "symbol" || name in {})
    return refuse("a field of this name", inside);

  const shape = read(typeOfField(signature), inside);
  const documentation = Option.getOrUndefined(AST.getDocumentationAnnotation(signature.type));
  const optional = signature.isOptional;
  return { name, shape, optional, ...(documentation !== undefined && { documentation }) };
};

/** The type of a field, without the `undefined` that being optional adds. */
export const typeOfField = ({ type, isOptional }: AST.PropertySignature): AST.AST =>
  isOptional ? withoutUndefined(type) : type;

const withoutUndefined = (ast: AST.AST): AST.AST =>
  ast._tag === "Union"
    ? AST.Union.make(
        ast.types.filter((type) => type._tag !== "UndefinedKeyword").map(withoutUndefined),
      )
    : ast;

const readRecord = (ast: AST.TypeLiteral, context: ReadContext): Shape => {
  const [entries, another] = ast.indexSignatures;
  if (entries === undefined || another !== undefined || ast.propertySignatures.length > 0)
    return refuse("a record that also has named fields", context);
  const key = read(entries.parameter, inItem(context, "key"));
  return { kind: "map", key, value: read(entries.type, inItem(context)), record: true };
};

// ── Lists, sets and maps ────────────────────────────────────────────────────────────────────────

const readTuple = (ast: AST.TupleType, context: ReadContext): Shape => ({
  kind: "tuple",
  items: ast.elements.map(({ type, isOptional }, index) => {
    const inside = inItem(context, index);
    return isOptional ? refuse("a tuple with an optional item", inside) : read(type, inside);
  }),
});

/**
 * Converts a list schema to the checker's own representation. Also accepts non-empty lists written
 * as `[T, ...T[]]`.
 */
const readList = (ast: AST.TupleType, context: ReadContext): Shape => {
  const [rest, another] = ast.rest;
  const isUniform = ast.elements.every(
    ({ type, isOptional }) => type === rest?.type && !isOptional,
  );
  if (rest === undefined || another !== undefined || !isUniform)
    return refuse("a variable-length tuple; use a list", context);

  const item = read(rest.type, inItem(context));
  const shape = { kind: "list", item, min: ast.elements.length, max: UNBOUNDED_RANGE.max } as const;
  return withBounds(shape, boundsOf(ast, context), context);
};

const readCollection = (ast: AST.Declaration, context: ReadContext): Shape => {
  const name = constructorOf(ast);
  const [first, second] = ast.typeParameters;
  const inside = inItem(context);
  if (name === "ReadonlySet" && first !== undefined)
    return { kind: "set", item: read(first, inside), ...signingOf(ast, context) };
  if (name !== "ReadonlyMap" || first === undefined || second === undefined)
    return refuse(`a value of ${name}${ALTERNATIVES.get(name) ?? ""}`, context);
  const key = read(first, inItem(context, "key"));
  return { kind: "map", key, value: read(second, inside), record: false };
};

const constructorOf = (ast: AST.Declaration): string => {
  const found: unknown = ast.annotations[AST.TypeConstructorAnnotationId];
  if (typeof found === "object" && found !== null && "_tag" in found)
    return String(found._tag).replace("effect/", "");
  return Option.getOrElse(AST.getIdentifierAnnotation(ast), () => String(ast));
};

// ── Refinements ─────────────────────────────────────────────────────────────────────────────────

/**
 * Turns schema filters that limit a number or a length into explicit bounds, so that the values can
 * be enumerated. Other filters remain predicates.
 */
const readRefinement = (outermost: AST.Refinement, context: ReadContext): Shape => {
  const [base, filters] = unwrapRefinements(outermost);
  const isInteger =
    !isNode(base) && base._tag === "NumberKeyword" && filters.some(isIntegerRefinement);
  const isCountdown = filters.some(({ annotations }) => annotations[CountdownId] === true);
  const isVersion = filters.some(({ annotations }) => annotations[StoreVersionId] === true);
  const plain: Shape = isInteger
    ? {
        kind: "int",
        ...UNBOUNDED_RANGE,
        ...(isCountdown && { countdown: true }),
        ...(isVersion && { version: true }),
      }
    : read(base, context);
  if (plain.kind !== "int" && plain.kind !== "list") return filters.reduce(withFilter, plain);

  const rangeOf = plain.kind === "int" ? rangeOfNumber : rangeOfLength;
  const bounds = filters.flatMap((refinement) => [
    rangeOf(refinement),
    boundsOf(refinement, context),
  ]);
  const shape = bounds.reduce<Shape>((wider, range) => withBounds(wider, range, context), plain);
  return filters.filter((refinement) => rangeOf(refinement) === null).reduce(withFilter, shape);
};

/** Unwraps a refined schema into its base type and its refinements, innermost first. */
const unwrapRefinements = (ast: AST.AST): readonly [AST.AST, readonly AST.Refinement[]] => {
  if (ast._tag !== "Refinement" || isNode(ast)) return [ast, []];
  const [base, filters] = unwrapRefinements(ast.from);
  return [base, [...filters, ast]];
};

const boundsOf = (ast: AST.Annotated, { parameters, path }: ReadContext): ResolvedBounds | null => {
  const declared = declaredBounds(ast);
  return declared && resolveBounds(declared, parameters, path);
};

const withBounds = (shape: Shape, range: ResolvedBounds | null, { path }: ReadContext): Shape => {
  if (range === null || (shape.kind !== "int" && shape.kind !== "list")) return shape;
  const min = Math.max(shape.min, range.min);
  const max = Math.min(shape.max, range.max);
  if (min <= max) return { ...shape, min, max };
  const where = path === "" ? "" : `${path}: `;
  throw new UsageError(`${where}there is no whole number from ${min} to ${max}`);
};

const FILTER = { rule: "the filter of a schema" };

const withFilter = (of: Shape, refinement: AST.Refinement): Shape => ({
  kind: "refined",
  of,
  holds: (value) =>
    Option.isNone(
      callUser(() => refinement.filter(value, AST.defaultParseOption, refinement), FILTER),
    ),
  expected: describe(refinement),
});

/** Describes a refinement for error messages. Its default name would repeat the whole type. */
const describe = (refinement: AST.Refinement): string =>
  Option.getOrUndefined(AST.getDescriptionAnnotation(refinement)) ??
  Option.getOrUndefined(AST.getIdentifierAnnotation(refinement)) ??
  Option.getOrUndefined(AST.getTitleAnnotation(refinement)) ??
  "a value that its filter accepts";

// ── Unions ──────────────────────────────────────────────────────────────────────────────────────

/**
 * Builds the schema of a union. Literals come first, so that a literal is never mistaken for a node
 * id or another string.
 * @throws UsageError if members cannot be distinguished.
 */
const readUnion = (ast: AST.Union, context: ReadContext): Shape => {
  const members = ast.types.map((type) => read(type, context));
  const flat = members.flatMap((member) => (member.kind === "union" ? member.members : [member]));
  const values = flat.flatMap((member) => (member.kind === "literal" ? member.values : []));
  const others = flat.filter(({ kind }) => kind !== "literal");
  const literals: readonly Shape[] =
    values.length === 0 ? [] : [{ kind: "literal", values: [...new Set(values)] }];
  const all = [...literals, ...others];
  if (all.length === 1) return all[0]!;

  refuseAmbiguity(all, context);
  return { kind: "union", members: all };
};

const refuseAmbiguity = (members: readonly Shape[], context: ReadContext): void => {
  const kinds = members
    .flatMap(bareShapes)
    .map((member) => (member.kind === "map" && member.record ? "record" : member.kind));
  if (kinds.includes("node") && kinds.includes("string"))
    refuse("a union of node and string: it is ambiguous", context);
  const lists = kinds.filter((kind) => ["tuple", "list", "set", "map"].includes(kind));
  if (lists.length > 1 && lists.some((kind) => kind === "set" || kind === "map"))
    refuse(`a union of ${lists.join(" and ")}: it is ambiguous in JSON`, context);
};
