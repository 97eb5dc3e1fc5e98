/**
 * Enumerates what the nodes of a model can say: messages, votes, signed statements and certificates.
 * These are finite and the same at all sizes once node ids are left out, so this file also rejects
 * schemas that hold ids anywhere but in votes, or that grow with the number of nodes.
 */
import { empty, type Observed } from "../../../../../models/language/protocol.ts";
import { cached } from "../../../../base/collections.ts";
import { combinations } from "../../../../base/combinatorics.ts";
import { catchError } from "../../../../base/errors.ts";
import { type Fields, isCompound, orNull } from "../../../../base/values.ts";
import { Signatures } from "../../../../model/byzantine/signatures.ts";
import type { MessageType } from "../../../../model/instance.ts";
import { textOf } from "../../../../model/observed.ts";
import { domainOf, NotFinite } from "../../../../model/schema/domain.ts";
import { print } from "../../../../model/schema/print.ts";
import { shapeOf, shapeOfFields } from "../../../../model/schema/read.ts";
import {
  type Field,
  isSignedShape,
  type Shape,
  shapesIn,
  type SignedShape,
  signedShapesIn,
  structFields,
} from "../../../../model/schema/shape.ts";
import { refuseSizedSchemas } from "../../extraction/messages.ts";
import { placeholderOf } from "../../extraction/size-independence.ts";
import type { Family, FamilyRole } from "../../family.ts";
import { type ModelPart, OutsideFragment } from "../../fragment.ts";
import {
  arrivingSignatureOf,
  type CertifiedStatement,
  type FlowEvent,
  type FlowMessage,
  type FlowOutput,
  type NamedNode,
  type Party,
  type SignedStatement,
  type Threshold,
  type VoteSet,
  type VoteValue,
} from "../automaton.ts";

/** The most values of a message or a vote. A rule runs for each of them in every location. */
const MAX_VALUES = 2_000;

/** Returns a text that only equal values share. */
export const contentKey = (value: unknown): string =>
  KEYS.get(value as object) ?? textOf(value as Observed);

/** The keys of the alphabet's own values and their parts, which never change and are looked up often. */
const KEYS = new WeakMap<object, string>();

const rememberKeys = (value: unknown): void => {
  if (!isCompound(value) || KEYS.has(value)) return;
  KEYS.set(value, contentKey(value));
  for (const part of value instanceof Map ? value.values() : Object.values(value))
    rememberKeys(part);
};

/** Whether nobody can obtain `needed` signatures of a kind. */
export type IsUnobtainable = (kind: symbol, needed: Threshold) => boolean;

export class Alphabet {
  readonly isUnobtainable: IsUnobtainable;
  /** The kinds of signature that rules have given so far. */
  readonly signedKinds: Set<symbol>;
  readonly #family: Family;
  readonly #mapShape: (shape: Shape) => Shape;
  /**
   * The parameters with a unique placeholder for each threshold. The number of signers in a
   * certificate's schema then shows which threshold it uses.
   */
  readonly #parameters: Fields;
  readonly #signatures: Signatures;
  readonly #signedShapes: ReadonlyMap<number, SignedShape>;
  readonly #statements = new Map<symbol, Map<string, SignedStatement>>();
  readonly #outputs = new Map<object, Map<Party, FlowOutput>>();

  /**
   * @param mapShape replaces the schema of each state and message.
   * @throws OutsideFragment
   */
  constructor(
    family: Family,
    signedKinds: Set<symbol>,
    isUnobtainable: IsUnobtainable,
    mapShape = (shape: Shape) => shape,
  ) {
    const { roles, instance, thresholds } = family;
    this.isUnobtainable = isUnobtainable;
    this.signedKinds = signedKinds;
    this.#family = family;
    this.#mapShape = mapShape;
    for (const role of roles) refuseSizedSchemas(family, role);

    const placeholders = [...thresholds.keys()].map((name, at) => [name, placeholderOf(at)]);
    this.#parameters = { ...instance.parameters, ...Object.fromEntries(placeholders) };
    const shapes = roles.flatMap((role) => [
      this.stateShapeOf(role),
      ...role.node.receives.map((type) => this.#messageShapeOf(role, type)),
    ]);
    this.#signatures = new Signatures(shapes, instance.setting.everyone);
    this.#signedShapes = new Map(
      shapes.flatMap(signedShapesIn).map((shape) => [this.#signatures.schemaOf(shape), shape]),
    );
  }

  readonly stateShapeOf = cached(({ name }: FamilyRole): Shape =>
    this.#mapShape(shapeOf(this.#family.model.vocabulary.roles[name]!.state, this.#parameters)),
  );

  /** The fields of a party's state that are sets of node ids, or of records with a voter `by`. */
  readonly voteSetsOf = cached(({ role, node }: Party): readonly VoteSet[] => {
    const part = node.receives[0] ?? node.inputs[0] ?? { name: `role ${role.name}` };
    const shape = this.stateShapeOf(role);
    const fields = shape.kind === "struct" ? shape.fields : [{ name: "", shape, optional: false }];
    for (const input of node.inputs) requireAnonymous(input, "its event", input.shape);

    return fields.flatMap((field) => {
      const isVotes = field.shape.kind === "set" && isVoteShape(field.shape.item);
      if (isVotes && !field.optional && field.name !== "") return [this.#voteSetOf(part, field)];
      requireAnonymous(part, `the state's field ${field.name}`, field.shape);
      return [];
    });
  });

  /** The messages that a party can receive, by their tag and the `contentKey` of their payload. */
  readonly messagesTo = cached(
    (receiver: Party): ReadonlyMap<string, FlowMessage> =>
      new Map(
        receiver.node.receives
          .flatMap((type) => this.#messagesOf(receiver, type))
          .map((message) => [message.type.tag + contentKey(message.payload), message]),
      ),
  );

  readonly valuesByKey = cached(
    ({ values }: VoteSet) => new Map(values.map((value) => [contentKey(value.contents), value])),
  );

  readonly outputOf = (party: Party, subject: { readonly name: string }): FlowOutput =>
    this.#outputs
      .getOrInsertComputed(subject, () => new Map())
      .getOrInsertComputed(party, () => ({ party, name: subject.name }));

  statementOf(kind: symbol, contents: object): SignedStatement {
    return this.#statements
      .getOrInsertComputed(kind, () => new Map())
      .getOrInsertComputed(contentKey(contents), () => ({
        name: `a signature on ${print(contents)}`,
        kind,
        contents,
      }));
  }

  /** Lists a statement, and the others for which a planted bug accepts the same signature. */
  readonly lookalikesOf = cached((statement: SignedStatement): readonly SignedStatement[] => {
    const found = new Set([statement]);
    for (const { kind, contents } of found)
      for (const { from, to, relabel } of this.#family.instance.signatures.flaws)
        for (const image of from.signed === kind ? (relabel?.(contents) ?? []) : [])
          found.add(this.statementOf(to.signed, image));
    return [...found];
  });

  /**
   * Whether an event brings another node's signature of a kind. If no loyal node signs that kind, the
   * voter is then a traitor. Any other vote that a rule adds to a set may be a loyal node's.
   */
  bringsSignature(event: FlowEvent, by: NamedNode, kind: symbol): boolean {
    const arrived = arrivingSignatureOf(event, by);
    if (by === "self" || !arrived) return false;
    return this.lookalikesOf(arrived.statement).some((statement) => statement.kind === kind);
  }

  /** Lists the threshold certificates within a value that holds no other signatures. */
  certificatesIn(shape: Shape, value: unknown): readonly CertifiedStatement[] {
    return this.#signatures.within(shape, value).map((found) => {
      const signed = this.#signedShapes.get(found.schema)!;
      const statement = this.statementOf(signed.signed, found.value as object);
      return { statement, needed: this.#neededFor(signed) };
    });
  }

  #neededFor({ needed, signed }: SignedShape): Threshold {
    const { thresholds, instance } = this.#family;
    const isUnchecked = instance.signatures.flaws.some(
      ({ to, relabel }) => relabel === null && to.signed === signed,
    );
    if (isUnchecked) return { name: null, shift: 0 };
    const name = [...thresholds.keys()].find((key) => this.#parameters[key] === needed);
    if (name !== undefined) return { name, shift: 0 };
    if (needed! >= 0 && needed! <= MAX_VALUES) return { name: null, shift: needed! };
    throw new OutsideFragment(
      { name: "certificate" },
      "it computes its number of signers; declare that in `thresholds`",
    );
  }

  #messageShapeOf({ name }: FamilyRole, type: MessageType): Shape {
    const fields = this.#family.model.vocabulary.roles[name]!.receives?.[type.tag];
    const shape = fields && orNull(() => shapeOfFields(fields, this.#parameters));
    if (!shape || type.notice !== null || type.outcomes.length > 0)
      throw new OutsideFragment(type, "the network or a store generates its event");
    return this.#mapShape(shape);
  }

  #messagesOf(receiver: Party, type: MessageType): readonly FlowMessage[] {
    const variants = structFields(this.#messageShapeOf(receiver.role, type)).map((field) =>
      variantsOfShape(field.shape).map((shape) => ({ ...field, shape })),
    );
    return [...combinations(variants)].flatMap((fields) =>
      this.#messagesWith(receiver, type, fields),
    );
  }

  #messagesWith(
    receiver: Party,
    type: MessageType,
    fields: readonly Field[],
  ): readonly FlowMessage[] {
    const outer = fields.filter((field) => isSignedShape(field.shape) && !field.optional);
    const signed = outer.find((field) => isVoteShape(field.shape));
    const mixedField = outer.find((field) => field.shape.kind === "set");
    const mixed = mixedField ? this.#voteSetOf(type, mixedField) : null;
    if (mixed !== null && this.isUnobtainable(mixed.kind!, mixed.needed!)) return [];

    const shape: Shape = {
      kind: "struct",
      fields: fields
        .filter((field) => field !== mixedField)
        .map((field) =>
          field === signed ? { ...field, shape: withoutVoter(field.shape) } : field,
        ),
    };
    return this.#valuesOf(type, "its message", shape).map((payload) => ({
      name: nameOf(type.tag, payload),
      receiver,
      type,
      payload: Object.freeze({ ...payload, ...(mixed && { [mixed.field]: empty }) }),
      signed: signed
        ? {
            field: signed.name,
            statement: this.statementOf(kindOf(signed.shape)!, payload[signed.name] as object),
          }
        : null,
      certificates: this.certificatesIn(shape, payload),
      mixed,
    }));
  }

  #voteSetOf(part: ModelPart, { name: field, shape: set }: Field): VoteSet {
    const { item } = set as Shape & { kind: "set" };
    const kind = kindOf(set) ?? kindOf(item);
    const shape = withoutVoter(item);
    const values = this.#valuesOf(part, `a vote in ${field}`, shape).map((contents): VoteValue => ({
      name: nameOf(field, contents),
      contents,
      statement: kind && this.statementOf(kind, contents),
      certificates: this.certificatesIn(shape, contents),
    }));
    const needed = isSignedShape(set) ? this.#neededFor(set) : null;
    return { field, kind, holdsIds: item.kind === "node", values, needed };
  }

  #valuesOf(part: ModelPart, what: string, shape: Shape): readonly Fields[] {
    requireAnonymous(part, what, shape);
    const values = catchError(NotFinite, () =>
      domainOf(shape, [], [], (signed, contents) =>
        this.isUnobtainable(signed.signed, this.#neededFor(signed)) ? [] : contents(),
      ),
    );
    if (values instanceof NotFinite)
      throw new OutsideFragment(part, `${what} is unbounded: ${values.message}`);
    if (values.length > MAX_VALUES)
      throw new OutsideFragment(part, `${what} has more than ${MAX_VALUES} values`);
    values.forEach(rememberKeys);
    return values as readonly Fields[];
  }
}

const nameOf = (tag: string, fields: object): string => {
  const values = Object.values(fields).map(print).join(", ");
  return values === "" ? tag : `${tag}(${values})`;
};

/** Splits the schema of a `mixedCertificate` that may be null, as in a first round, into both cases. */
export const variantsOfShape = (shape: Shape): readonly Shape[] => {
  const members = shape.kind === "union" ? shape.members : [];
  const isMixed = (member: Shape): boolean => member.kind === "set" && isSignedShape(member);
  const isNullable =
    members.length === 2 && members.some(isMixed) && members.some(({ kind }) => kind === "literal");
  return isNullable ? members : [shape];
};

const kindOf = (shape: Shape): symbol | null => (isSignedShape(shape) ? shape.signed : null);

const isVoteShape = (vote: Shape): boolean =>
  vote.kind === "node" ||
  structFields(vote).some(({ name, shape }) => name === "by" && shape.kind === "node");

const withoutVoter = (vote: Shape): Shape => ({
  kind: "struct",
  fields: structFields(vote).filter(({ name }) => name !== "by"),
});

/** Rejects a schema that has more than plain data and threshold certificates. */
const requireAnonymous = (part: ModelPart, what: string, shape: Shape): void => {
  const refuse = (reason: string): never => {
    throw new OutsideFragment(part, `${what} ${reason}`);
  };
  for (const inner of shapesIn(shape)) {
    if (inner.kind === "node")
      refuse("holds a node's id, which only a set of votes and one signed field of a message may");
    if (inner.kind === "set" && isSignedShape(inner))
      refuse(
        "holds a mixedCertificate, which must be a whole field of a message, and its only one",
      );
    if ("countdown" in inner) refuse("is a countdown");
  }
};
