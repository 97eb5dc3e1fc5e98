/** Enumerates from a role's schemas every message that a Byzantine node can send to it. */
import * as S from "@effect/schema/Schema";
import * as AST from "@effect/schema/SchemaAST";
import {
  BoundsId,
  type Model,
  PositionId,
  Schema,
  type Setting,
} from "../../../models/language/protocol.ts";
import { annotationAt, isNodeId, treeOf } from "../../../models/language/schema-tree.ts";
import { keyOf, product } from "../values.ts";

export interface Message {
  /** A canonical string key for the message. */
  readonly key: string;
  readonly tag: string;
  readonly payload: object;
  /**
   * A message's type and identifying (`position`) fields. Messages that agree in these are
   * alternative versions of one message.
   */
  readonly slot: string;
}

/** Lists all messages that a role can receive, in the order of delivery from a single sender. */
export const menuOf = (
  receives: Model["vocabulary"]["roles"][string]["receives"] = {},
  setting: Setting<string, object>,
): readonly Message[] =>
  Object.entries(receives).flatMap(([tag, fields]) => {
    const ast = treeOf(Schema.Struct(fields));
    const positions = new Set(
      (ast as AST.Objects).propertySignatures
        .filter(({ type }) => annotationAt(type, PositionId) === true)
        .map(({ name }) => name),
    );
    return domain(ast, setting).map((value) => {
      const payload = Object(value) as object;
      const place = Object.entries(payload).filter(([name]) => positions.has(name));
      const slot = `${tag}${keyOf(Object.fromEntries(place))}`;
      return { key: keyOfMessage(tag, payload), tag, payload, slot };
    });
  });

export const keyOfMessage = (tag: string, payload: object): string => `${tag}${keyOf(payload)}`;

const domain = (ast: AST.AST, setting: Setting<string, object>): readonly unknown[] => {
  const values = unfilteredDomain(ast, setting);
  return ast.checks === undefined ? values : values.filter(S.is(S.make<S.Codec<unknown>>(ast)));
};

const isConstant = (ast: AST.AST): boolean => AST.isLiteral(ast) || AST.isNull(ast);

const unfilteredDomain = (ast: AST.AST, setting: Setting<string, object>): readonly unknown[] => {
  const bounds = annotationAt(ast, BoundsId) as Bounds | undefined;
  if (AST.isArrays(ast) && bounds !== undefined)
    return range(bounds, setting.parameters).flatMap((length) =>
      product(Array.from({ length }, () => domain(ast.rest[0]!, setting))),
    );
  if (bounds !== undefined) return range(bounds, setting.parameters);
  if (isNodeId(ast)) return setting.everyone;
  if (AST.isNull(ast)) return [null];
  if (AST.isLiteral(ast)) return [ast.literal];
  if (AST.isBoolean(ast)) return [false, true];
  // Enumerate a union's literals first, so that null is the first value of a nullable type.
  if (AST.isUnion(ast))
    return [
      ...ast.types.filter(isConstant),
      ...ast.types.filter((type) => !isConstant(type)),
    ].flatMap((type) => domain(type, setting));
  if (AST.isObjects(ast)) {
    const fields = ast.propertySignatures.map(({ name, type }) =>
      domain(type, setting).map((value) => [name, value] as const),
    );
    return product(fields).map((row) => Object.fromEntries(row) as object);
  }
  throw new RangeError(`the reference cannot enumerate the values of ${ast._tag}`);
};

type Bounds = { readonly min: number | string; readonly max: number | string };
const range = ({ min, max }: Bounds, parameters: object): readonly number[] => {
  const given = new Map<string, unknown>(Object.entries(parameters));
  const [least, most] = [min, max].map((bound) =>
    typeof bound === "number" ? bound : Number(given.get(bound)),
  ) as [number, number];
  return Array.from({ length: most - least + 1 }, (_, index) => least + index);
};
