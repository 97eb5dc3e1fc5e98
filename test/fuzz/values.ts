/** Value helpers of the reference explorer: canonical keys, and finite domains of schemas. */
import * as AST from "@effect/schema/SchemaAST";
import {
  BoundsId,
  type NodeId,
  Schema as S,
  type Setting,
} from "../../models/language/protocol.ts";
import { annotationAt, isNodeId, treeOf } from "../../models/language/schema-tree.ts";

/** Returns a canonical string key, independent of the order of fields and set members. */
export const keyOf = (value: unknown): string => {
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if (value instanceof Map) return keyOf(new Set(value));
  if (value instanceof Set) return `{${[...value].map(keyOf).toSorted().join()}}`;
  if (Array.isArray(value)) return `[${value.map(keyOf).join()}]`;
  const names = Object.keys(value).toSorted();
  return `(${names.map((name) => `${name}:${keyOf(Reflect.get(value, name))}`).join()})`;
};

/** Returns the Cartesian product of the given lists. */
export const product = <T>(columns: readonly (readonly T[])[]): readonly (readonly T[])[] =>
  columns.reduce<readonly (readonly T[])[]>(
    (rows, column) => rows.flatMap((row) => column.map((value) => [...row, value])),
    [[]],
  );

/** Returns the payload field that names a failure detector timer's peer. */
export const firstNodeField = (fields: S.Struct.Fields): string => {
  const found = Object.entries(fields).find(([, field]) => isNodeId(treeOf(field)));
  return String(found?.[0]);
};

/** Enumerates all payloads that conform to the given field schemas. */
export const payloads = (
  fields: S.Struct.Fields,
  { everyone, parameters }: Setting<string, object>,
): readonly object[] => domain(treeOf(S.Struct(fields)), everyone, parameters).map(Object);

const domain = (ast: AST.AST, everyone: readonly NodeId[], parameters: object): Values => {
  const among = (part: AST.AST): Values => domain(part, everyone, parameters);
  const bounds = annotationAt(ast, BoundsId) as Bounds | undefined;
  if (bounds !== undefined) return range(bounds, parameters);
  if (isNodeId(ast)) return everyone;
  if (AST.isNull(ast)) return [null];
  if (AST.isLiteral(ast)) return [ast.literal];
  if (AST.isBoolean(ast)) return [false, true];
  if (AST.isUnion(ast)) return ast.types.flatMap(among);
  if (AST.isObjects(ast)) {
    const named = ast.propertySignatures.map(({ name, type }) =>
      among(type).map((value) => [name, value] as const),
    );
    return product(named).map((row) => Object.fromEntries(row));
  }
  throw new RangeError(`the reference cannot enumerate the values of ${ast._tag}`);
};
type Values = readonly unknown[];

type Bounds = { readonly min: number | string; readonly max: number | string };
const range = ({ min, max }: Bounds, parameters: object): readonly number[] => {
  const given = new Map<string, unknown>(Object.entries(parameters));
  const [least, most] = [min, max].map((bound) =>
    typeof bound === "number" ? bound : Number(given.get(bound)),
  ) as [number, number];
  return Array.from({ length: most - least + 1 }, (_, index) => least + index);
};
