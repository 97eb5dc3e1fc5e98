/** Derives from the schema of a store's keys what their prefixes can be. */
import * as E from "#strategos/effect";
import type { Schema as S } from "./schema.ts";
import { isConstant, isNodeId, markedSchema, treeOf } from "./schema-tree.ts";

const schemaAt = (ast: E.AST) => E.make<E.Codec<unknown>>(ast);

const prefixesOf = (ast: E.AST): readonly E.AST[] => {
  if (isNodeId(ast)) return [ast];
  if (ast._tag === "Union") return ast.types.flatMap(prefixesOf);
  if (ast._tag === "String" || (ast._tag === "Literal" && typeof ast.literal === "string"))
    return [E.String.ast];
  if (ast._tag === "Arrays" && ast.rest.length === 0)
    return ast.elements.map((_, at) => E.Tuple(ast.elements.slice(0, at + 1).map(schemaAt)).ast);
  if (ast._tag !== "Objects" || ast.indexSignatures.length > 0) return [ast];

  const fields = ast.propertySignatures.map(({ name, type }) => [name, E.optional(schemaAt(type))]);
  return [E.Struct(Object.fromEntries(fields)).ast];
};

/** The schema of the prefixes of a key. */
export const prefixSchema = (key: S.Schema.AnyNoContext): S.Schema.AnyNoContext => {
  const prefixes = [...new Set(prefixesOf(treeOf(key)))];
  // A union of node ids and strings would be ambiguous, so such keys have only whole prefixes.
  const isAmbiguous = prefixes.some(isNodeId) && prefixes.includes(E.String.ast);
  return isAmbiguous ? key : markedSchema(E.Union(prefixes.map(schemaAt)));
};

/** The keys that a schema lists as constants; null if it allows others too. */
export const listedKeysOf = (key: S.Schema.AnyNoContext): readonly unknown[] | null => {
  const ast = treeOf(key);
  const members = ast._tag === "Union" ? ast.types : [ast];
  if (!members.every(isConstant)) return null;
  return members.map((member) => (member._tag === "Literal" ? member.literal : null));
};
