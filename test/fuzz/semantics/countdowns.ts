/** Finds the countdowns in a value by walking its schema. */
import { Schema as S, SchemaAST as AST } from "@effect/schema";
import { CountdownId } from "../../../models/language/protocol.ts";

const known = new WeakMap<AST.AST, boolean>();

const hasCountdown = (ast: AST.AST): boolean => {
  if (!known.has(ast))
    known.set(ast, CountdownId in ast.annotations || partsOf(ast).some(hasCountdown));
  return known.get(ast)!;
};

const partsOf = (ast: AST.AST): readonly AST.AST[] => {
  if (AST.isRefinement(ast)) return [ast.from];
  if (AST.isTransformation(ast)) return [ast.to];
  if (AST.isUnion(ast)) return ast.types;
  if (AST.isTypeLiteral(ast)) return ast.propertySignatures.map(({ type }) => type);
  if (AST.isTupleType(ast)) return [...ast.elements, ...ast.rest].map(({ type }) => type);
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
  if (CountdownId in ast.annotations) return map(value as number);
  if (AST.isUnion(ast))
    return inside(
      ast.types.find((type) => S.is(S.make(type))(value))!,
      value,
    );
  if (AST.isTypeLiteral(ast)) {
    const fields = ast.propertySignatures.map(({ name, type }) => [
      name,
      inside(type, Object(value)[name]),
    ]);
    return Object.fromEntries(fields);
  }
  if (AST.isTupleType(ast))
    return (value as readonly unknown[]).map((item, at) =>
      inside((ast.elements[at] ?? ast.rest[0]!).type, item),
    );
  const item = partsOf(ast).at(-1)!;
  if (!AST.isDeclaration(ast)) return inside(item, value);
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
