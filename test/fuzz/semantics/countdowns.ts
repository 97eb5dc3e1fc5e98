/** Finds the countdowns in a value by walking its schema. */
import * as S from "@effect/schema/Schema";
import * as AST from "@effect/schema/SchemaAST";
import { CountdownId } from "../../../models/language/protocol.ts";
import { annotationAt } from "../../../models/language/schema-tree.ts";

const known = new WeakMap<AST.AST, boolean>();

const isCountdown = (ast: AST.AST): boolean => annotationAt(ast, CountdownId) === true;

const hasCountdown = (ast: AST.AST): boolean =>
  known.getOrInsertComputed(ast, () => isCountdown(ast) || partsOf(ast).some(hasCountdown));

const partsOf = (ast: AST.AST): readonly AST.AST[] => {
  if (AST.isUnion(ast)) return ast.types;
  if (AST.isObjects(ast)) return ast.propertySignatures.map(({ type }) => type);
  if (AST.isArrays(ast)) return [...ast.elements, ...ast.rest];
  return AST.isDeclaration(ast) ? ast.typeParameters : [];
};

/** Returns a value with each of its countdowns replaced. */
export const mapCountdowns = (
  ast: AST.AST,
  value: unknown,
  map: (left: number) => number,
): unknown => {
  const inside = (part: AST.AST, of: unknown): unknown => mapCountdowns(part, of, map);
  if (!hasCountdown(ast)) return value;
  if (isCountdown(ast)) return map(value as number);
  if (AST.isUnion(ast))
    return inside(
      ast.types.find((type) => S.is(S.make<S.Codec<unknown>>(type))(value))!,
      value,
    );
  if (AST.isObjects(ast)) {
    const fields = ast.propertySignatures.map(({ name, type }) => [
      name,
      inside(type, Object(value)[name]),
    ]);
    return Object.fromEntries(fields);
  }
  if (AST.isArrays(ast))
    return (value as readonly unknown[]).map((item, at) =>
      inside(ast.elements[at] ?? ast.rest[0]!, item),
    );
  const item = partsOf(ast).at(-1)!;
  return value instanceof Map
    ? new Map([...value].map(([key, one]) => [key, inside(item, one)]))
    : new Set([...(value as ReadonlySet<unknown>)].map((element) => inside(item, element)));
};

export const countdownsIn = (ast: AST.AST, value: unknown): readonly number[] => {
  const found: number[] = [];
  mapCountdowns(ast, value, (left) => {
    found.push(left);
    return left;
  });
  return found;
};
