/** Lists every value of a finite schema, with the signatures that each contains. */
import type { AST as Ast } from "@effect/schema/SchemaAST";
import { BoundsId, type NodeId, type Setting, SignedId } from "../../models/language/protocol.ts";
import { annotationAt, isNodeId } from "../../models/language/schema-tree.ts";
import { keyOf, product, subsets } from "./closure.ts";

export interface Signature {
  readonly by: NodeId;
  /** Identifies the kind of signature, the signed fields and the signer. */
  readonly key: string;
}

interface Listed {
  readonly value: unknown;
  readonly signatures: readonly Signature[];
}

const plain = (value: unknown): Listed => ({ value, signatures: [] });

const joined = (parts: readonly Listed[], build: (values: unknown[]) => unknown): Listed => ({
  value: build(parts.map(({ value }) => value)),
  signatures: parts.flatMap(({ signatures }) => signatures),
});

/** Each call of `signed` makes a symbol of its own, and a key needs a number for it. */
const KINDS = new Map<unknown, number>();

const withSigners = (kind: unknown, { value, signatures }: Listed): Listed => {
  if (!KINDS.has(kind)) KINDS.set(kind, KINDS.size);
  const { by, ...fields } = value as { by?: NodeId | ReadonlySet<NodeId> };
  if (by === undefined) throw new Error("threshold certificates are not supported");
  const own = (typeof by === "string" ? [by] : [...by]).map((signer) => ({
    by: signer,
    key: keyOf([KINDS.get(kind), fields, signer]),
  }));
  return { value, signatures: [...signatures, ...own] };
};

const rangeOf = (ast: Ast, { parameters }: Setting): number[] => {
  const bounds = annotationAt(ast, BoundsId) as Record<"min" | "max", number | string> | undefined;
  const [min, max] = [bounds?.min, bounds?.max].map((bound) =>
    typeof bound === "string" ? (parameters as Record<string, number>)[bound] : bound,
  );
  if (min === undefined || max === undefined) throw new Error(`${ast._tag} has no plain bounds`);
  return Array.from({ length: max - min + 1 }, (_, at) => min + at);
};

/** The values come in the order of their declaration, and numbers in ascending order. */
export const valuesOf = (ast: Ast, setting: Setting): readonly Listed[] => {
  const of = (part: Ast) => valuesOf(part, setting);
  if (isNodeId(ast)) return setting.everyone.map(plain);
  if (ast._tag === "Null") return [plain(null)];
  if (ast._tag === "Literal") return [plain(ast.literal)];
  if (ast._tag === "Boolean") return [false, true].map(plain);
  if (ast._tag === "Number") return rangeOf(ast, setting).map(plain);
  if (ast._tag === "Union") return ast.types.flatMap(of);
  if (ast._tag === "Arrays" && ast.rest[0] !== undefined) {
    const items = of(ast.rest[0]);
    return rangeOf(ast, setting)
      .flatMap((length) => product(Array.from({ length }, () => items)))
      .map((parts) => joined(parts, (values) => values));
  }
  if (ast._tag === "Declaration" && ast.typeParameters.length === 1) {
    const members = of(ast.typeParameters[0]!);
    return subsets(members).map((parts) => joined(parts, (values) => new Set(values)));
  }
  if (ast._tag !== "Objects") throw new Error(`${ast._tag} is not supported`);

  const fields = ast.propertySignatures;
  const records = product(fields.map(({ type }) => of(type))).map((parts) =>
    joined(parts, (values) => Object.fromEntries(fields.map(({ name }, at) => [name, values[at]]))),
  );
  const kind = annotationAt(ast, SignedId);
  return kind === undefined ? records : records.map((record) => withSigners(kind, record));
};
