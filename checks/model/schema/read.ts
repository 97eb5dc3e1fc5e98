/**
 * Translates a schema to the checker's own representation, `Shape`. No other file of the checker
 * reads the syntax tree of the schema library.
 */
import * as E from "#strategos/effect";
import {
  BoundsId,
  CountdownId,
  PeerId,
  Schema as S,
  SignedId,
} from "../../../models/language/protocol.ts";
import {
  annotationAt,
  IntegerId,
  IntegerRangeId,
  isNodeId,
  LengthRangeId,
  markedSchema,
  treeOf,
} from "../../../models/language/schema-tree.ts";
import { StoreVersionId } from "../../../models/language/store-version.ts";
import { UsageError } from "../../base/errors.ts";
import { callUser } from "../../base/host/host.ts";
import { declaredBounds, type ResolvedBounds, resolveBounds, UNBOUNDED_RANGE } from "./bounds.ts";
import { bareShapes } from "./members.ts";
import type { Field, Literal, Shape, StructShape } from "./shape.ts";
import { fieldPath, itemPath } from "./wording.ts";

/**
 * Converts a schema to a `Shape`, resolving the bounds that refer to parameters.
 * @throws UsageError for types that a state cannot contain, and for non-integer bounds.
 */
export const shapeOf = (schema: S.Schema.AnyNoContext, parameters: object): Shape =>
  read(treeOf(schema), { path: "", parameters });

export const shapeOfFields = (fields: S.Struct.Fields, parameters: object): Shape =>
  shapeOf(S.Struct(fields), parameters);

export interface DeclaredField {
  readonly schema: S.Schema.AnyNoContext;
  readonly optional: boolean;
}

/** The fields of a struct by name, even if it has filters; null for any other schema. */
export const declaredFieldsOf = (
  struct: S.Schema.AnyNoContext,
): ReadonlyMap<string, DeclaredField> | null => {
  const ast = treeOf(struct);
  if (ast._tag !== "Objects" || ast.indexSignatures.length > 0) return null;
  return new Map(
    ast.propertySignatures.map(({ name, type }) => [
      String(name),
      { schema: markedSchema(E.make(whenPresent(type))), optional: isOptional(type) },
    ]),
  );
};

interface ReadContext {
  readonly path: string;
  readonly parameters: object;
}

const read = (ast: E.AST, context: ReadContext): Shape =>
  withFilters(readUnfiltered(ast, context), ast, context);

const readUnfiltered = (ast: E.AST, context: ReadContext): Shape => {
  if (isNodeId(ast)) return annotationAt(ast, PeerId) === true ? PEER : { kind: "node" };
  // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- `Schema` makes no other kind that a state can hold.
  switch (ast._tag) {
    case "Null":
      return { kind: "literal", values: [null] };
    case "Literal":
      return { kind: "literal", values: [ast.literal as Literal] };
    case "Boolean":
      return { kind: "literal", values: [false, true] };
    case "String":
      return { kind: "string" };
    case "Number":
      return readInteger(ast, context);
    case "Objects":
      return ast.indexSignatures.length === 0 ? readStruct(ast, context) : readRecord(ast, context);
    case "Arrays":
      return ast.rest.length === 0 ? readTuple(ast, context) : readList(ast, context);
    case "Union":
      return readUnion(ast.types, context);
    case "Declaration":
      return readCollection(ast, context);
    case "BigInt":
      return refuse("a bigint; use int(min, max)", context);
    default:
      return refuse(`a value of type ${ast._tag.toLowerCase()}`, context);
  }
};

const PEER: Shape = { kind: "node", peer: true };

const refuse = (what: string, { path }: ReadContext): never => {
  throw new UsageError(`a state cannot contain ${what}${path === "" ? "" : ` (field ${path})`}`);
};

const inItem = (context: ReadContext, index: number | string = ""): ReadContext => ({
  ...context,
  path: itemPath(context.path, index),
});

const readInteger = (ast: E.AST, context: ReadContext): Shape => {
  if (annotationAt(ast, IntegerId) !== true)
    refuse("a non-integer number type; use int(min, max)", context);
  const shape: Shape = {
    kind: "int",
    ...UNBOUNDED_RANGE,
    ...(annotationAt(ast, CountdownId) === true && { countdown: true }),
    ...(annotationAt(ast, StoreVersionId) === true && { version: true }),
  };
  return withBounds(shape, boundsOf(ast, context), context);
};

// ── Objects ─────────────────────────────────────────────────────────────────────────────────────

const readStruct = (ast: E.Objects, context: ReadContext): Shape => {
  const fields = ast.propertySignatures.map((signature) => readField(signature, context));
  return { kind: "struct", fields, ...signingOf(ast, context) };
};

const signingOf = (ast: E.AST, context: ReadContext): Pick<StructShape, "signed" | "needed"> => {
  const signed = annotationAt(ast, SignedId);
  if (signed === null) refuse("a certificate of a schema not built with signed(...)", context);
  if (typeof signed !== "symbol") return {};
  const needed = boundsOf(ast, context);
  return needed === null ? { signed } : { signed, needed: needed.min };
};

const readField = (
  signature: E.Objects["propertySignatures"][number],
  context: ReadContext,
): Field => {
  const name = String(signature.name);
  const inside = { ...context, path: fieldPath(context.path, name) };
  // Reject field names such as `toString`. Every object inherits them, so the checker could not
  // tell whether such a field is absent.
  if (typeof signature.name === "symbol" || name in {})
    return refuse("a field of this name", inside);

  const type = whenPresent(signature.type);
  const documentation = annotationAt(type, "documentation");
  return {
    name,
    shape: read(type, inside),
    optional: isOptional(signature.type),
    ...(typeof documentation === "string" && { documentation }),
  };
};

const isOptional = (field: E.AST): boolean => field.context?.isOptional === true;

/** The type of a field, without the `undefined` that being optional adds. */
const whenPresent = (field: E.AST): E.AST =>
  field._tag === "Union" && field.types[1]?._tag === "Undefined"
    ? whenPresent(field.types[0]!)
    : field;

const readRecord = (ast: E.Objects, context: ReadContext): Shape => {
  const [entries, another] = ast.indexSignatures;
  if (entries === undefined || another !== undefined || ast.propertySignatures.length > 0)
    return refuse("a record that also has named fields", context);
  const key = read(entries.parameter, inItem(context, "key"));
  return { kind: "map", key, value: read(entries.type, inItem(context)), record: true };
};

// ── Lists, sets and maps ────────────────────────────────────────────────────────────────────────

const readTuple = (ast: E.Arrays, context: ReadContext): Shape => ({
  kind: "tuple",
  items: ast.elements.map((type, index) => read(type, inItem(context, index))),
});

/** Also reads a non-empty list, which the library writes as `[T, ...T[]]`. */
const readList = (ast: E.Arrays, context: ReadContext): Shape => {
  const item = read(ast.rest[0]!, inItem(context));
  const shape = { kind: "list", item, min: ast.elements.length, max: UNBOUNDED_RANGE.max } as const;
  return withBounds(shape, boundsOf(ast, context), context);
};

/** Among the declared types of `Schema`, only sets and maps have type parameters. */
const readCollection = (ast: E.Declaration, context: ReadContext): Shape => {
  const [first, second] = ast.typeParameters;
  if (first === undefined) return refuse(expectedBy(ast), context);
  if (second === undefined)
    return { kind: "set", item: read(first, inItem(context)), ...signingOf(ast, context) };
  const key = read(first, inItem(context, "key"));
  return { kind: "map", key, value: read(second, inItem(context)), record: false };
};

// ── Filters ─────────────────────────────────────────────────────────────────────────────────────

/**
 * Turns the filters that limit a number or a length into explicit bounds, so that the values can be
 * enumerated. Other filters remain predicates.
 */
const withFilters = (plain: Shape, ast: E.AST, context: ReadContext): Shape => {
  // The library can also group filters, which `Schema` never does.
  const filters = (ast.checks ?? []) as readonly E.Filter<unknown>[];
  const bounded = filters.reduce(
    (shape, filter) => withBounds(shape, rangeOf(filter, plain), context),
    plain,
  );
  return filters
    .filter((filter) => rangeOf(filter, plain) === null)
    .reduce((shape, filter) => withPredicate(shape, filter, ast), bounded);
};

/** The range to which a filter limits an integer or the length of a list; null if it tests more. */
const rangeOf = (filter: E.Filter<unknown>, { kind }: Shape): ResolvedBounds | null => {
  const annotations: Readonly<Record<symbol, unknown>> = { ...filter.annotations };
  if (kind === "int" && annotations[IntegerId] === true) return UNBOUNDED_RANGE;
  if (kind !== "int" && kind !== "list") return null;
  return (annotations[kind === "int" ? IntegerRangeId : LengthRangeId] ?? null) as ResolvedBounds;
};

const boundsOf = (ast: E.AST, { parameters, path }: ReadContext): ResolvedBounds | null => {
  const declared = declaredBounds(annotationAt(ast, BoundsId));
  return declared && resolveBounds(declared, parameters, path);
};

const withBounds = (shape: Shape, range: ResolvedBounds | null, { path }: ReadContext): Shape => {
  if (range === null || (shape.kind !== "int" && shape.kind !== "list")) return shape;
  // Adding 0 turns -0, which rounding a bound can give, into 0.
  const min = Math.max(shape.min, range.min) + 0;
  const max = Math.min(shape.max, range.max) + 0;
  if (min <= max) return { ...shape, min, max };
  const where = path === "" ? "" : `${path}: `;
  throw new UsageError(`${where}there is no whole number from ${min} to ${max}`);
};

const FILTER = { rule: "the filter of a schema" };

const withPredicate = (of: Shape, filter: E.Filter<unknown>, ast: E.AST): Shape => ({
  kind: "refined",
  of,
  holds: (value) => callUser(() => filter.run(value, ast, {}), FILTER) === undefined,
  expected: expectedBy(filter),
});

const expectedBy = ({ annotations }: E.AST | E.Filter<unknown>): string =>
  String(annotations?.["description"] ?? annotations?.["expected"]);

// ── Unions ──────────────────────────────────────────────────────────────────────────────────────

/**
 * Builds the schema of a union. Literals come first, so that a literal is never mistaken for a node
 * id or another string.
 * @throws UsageError if members cannot be distinguished.
 */
const readUnion = (types: readonly E.AST[], context: ReadContext): Shape => {
  const members = types.map((type) => read(type, context));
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
