/**
 * Follows the signatures of one step, as `forgery.ts` does for real values. A node emits an atom for
 * each vote that it signs, and the step fails if it uses a signature that it neither made nor holds.
 *
 * Invariant: each signature of a loyal node in any state or message has its atom. So does each of the
 * signatures of some quorum behind a certificate.
 */
import type { Fields } from "../../../base/values.ts";
import type { SignedValue } from "../../../model/byzantine/signatures.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import type { Instance, Node } from "../../../model/instance.ts";
import { accepts } from "../../../model/schema/explain.ts";
import {
  containsSignatures,
  isSignedShape,
  type Shape,
  type SignedShape,
} from "../../../model/schema/shape.ts";
import { entriesInOrder } from "../guarded/access.ts";
import { ALWAYS, type Bdd, NEVER } from "../guarded/bdd.ts";
import { expand, positionsOf } from "../guarded/equality.ts";
import { distinctVotesIn, voterIn } from "../guarded/language.ts";
import {
  type GuardedCase,
  guardedCases,
  type Definite,
  type Guarded,
  GuardedList,
  GuardedRecord,
} from "../guarded/values.ts";
import { voteShapeOf } from "./blocks.ts";
import { isMixedShape } from "./forgotten.ts";
import {
  forEachCase,
  mapEntriesOf,
  membersFitting,
  type SchemaContext,
  whereFits,
} from "./fits.ts";
import { GuessRevised, type Guesses, type VoteSlot } from "./state-layout.ts";

export const signsName = (key: string): string => `signs ${key}`;
export const isSignsName = (name: string): boolean => name.startsWith(signsName(""));
export const certifiesName = (key: string): string => `certifies ${key}`;

/** Is called for a signed value, and returns whether the signed values within it are to be visited too. */
type SignedVisitor = (
  shape: SignedShape,
  value: GuardedRecord | GuardedList,
  guard: Bdd,
) => boolean;

const visitSigned = (
  context: SchemaContext,
  shape: Shape,
  value: Guarded,
  guard: Bdd,
  visit: SignedVisitor,
): void => {
  if (!containsSignatures(shape)) return;
  const { run } = context;
  const { bdd } = run;
  forEachCase(run, value, guard, (one, is) => {
    const descend = (part: Shape, inner: Guarded, has = ALWAYS): void =>
      visitSigned(context, part, inner, bdd.and(is, has), visit);
    const list = one instanceof GuardedList ? one : null;
    if (shape.kind === "refined") return descend(shape.of, one);
    if (shape.kind === "union") {
      for (const [fits, at] of membersFitting(context, shape.members, one))
        descend(shape.members[at]!, one, fits);
      return;
    }

    if (
      !(
        one instanceof
        (shape.kind === "struct" || (shape.kind === "map" && shape.record)
          ? GuardedRecord
          : GuardedList)
      )
    )
      return;
    if (isSignedShape(shape) && !visit(shape, one, is)) return;
    if (shape.kind === "struct")
      for (const field of shape.fields)
        descend(field.shape, (one as GuardedRecord).fieldOf(field.name));
    if (shape.kind === "list" || shape.kind === "set")
      for (const [has, item] of list!.entries) descend(shape.item, item.value, has);
    if (shape.kind === "tuple")
      for (const [at, item] of positionsOf(run, entriesInOrder(run, list!))
        .slice(0, shape.items.length)
        .entries())
        descend(shape.items[at]!, item);
    if (shape.kind === "map")
      for (const [has, item] of mapEntriesOf(run, one)) {
        descend(shape.key, item.key, has);
        descend(shape.value, item.value, has);
      }
  });
};

/** Lists the signed values within each real value of a record that is within its schema. */
const signedValuesOf = (
  { run }: SchemaContext,
  { signatures }: Instance,
  shape: Shape,
  record: Definite,
): readonly GuardedCase<readonly SignedValue[]>[] =>
  expand(run, record).flatMap(([guard, real]) =>
    accepts(shape, real) ? [[guard, signatures.within(shape, real)] as const] : [],
  );

/** The signed values in a node's state, or in an event. */
export class HeldSignatures {
  readonly #schemas = new Map<object, number>();
  readonly #list: () => ReadonlyMap<string, Bdd>;
  #guards: ReadonlyMap<string, Bdd> | undefined;

  constructor(context: SchemaContext, instance: Instance, shape: Shape, value: Guarded) {
    const { bdd } = context.run;
    const { signatures } = instance;
    visitSigned(context, shape, value, ALWAYS, (part, one) =>
      this.#schemas.set(one, signatures.schemaOf(part)).has(one),
    );

    this.#list = () => {
      const guards = new Map<string, Bdd>();
      visitSigned(context, shape, value, ALWAYS, (part, one, is) => {
        if (isMixedShape(part)) return true;
        for (const [has, all] of signedValuesOf(context, instance, part, one))
          for (const key of all.map(signatures.keyOf))
            guards.set(key, bdd.or(guards.get(key) ?? NEVER, bdd.and(is, has)));
        return false;
      });
      return guards;
    };
  }

  /** Whether this very object is held as a value of the schema. */
  hasObject(value: object, schema: number): boolean {
    return this.#schemas.get(value) === schema;
  }

  /** The inputs for which a signed value is held. */
  whereHeld(key: string): Bdd {
    return (this.#guards ??= this.#list()).get(key) ?? NEVER;
  }
}

export interface SigningSetting extends SchemaContext {
  readonly instance: Instance;
  readonly node: Node;
  readonly held: readonly HeldSignatures[];
  readonly guesses: Guesses;
  /** The inputs for which the step happens, and which can be real. */
  readonly possible: Bdd;
  /** Takes the names of the atoms that one value emits, under disjoint guards. */
  readonly emit: (cases: readonly GuardedCase<readonly string[]>[]) => void;
}

/** Emits the signatures that a step makes for a state or a message, and records its forgeries. */
export const followSignatures = (
  setting: SigningSetting,
  shape: Shape,
  value: Guarded,
  guard: Bdd,
): void =>
  visitSigned(setting, shape, value, guard, (part, one, is) => {
    const schema = setting.instance.signatures.schemaOf(part);
    if (
      setting.held.some((held) => held.hasObject(one, schema)) ||
      !setting.run.bdd.intersects(is, setting.possible)
    )
      return false;
    if (isMixedShape(part)) followCertificate(setting, part, one as GuardedList, is);
    else followRecord(setting, part, one, is);
    return false;
  });

const followRecord = (
  setting: SigningSetting,
  shape: SignedShape,
  record: Definite,
  guard: Bdd,
): void => {
  const { run, instance, node, ids, emit } = setting;
  const { bdd } = run;
  const { signatures } = instance;
  const whereHeld = (signed: SignedValue): Bdd =>
    bdd.any(setting.held.map((held) => held.whereHeld(signatures.keyOf(signed))));
  const cases: GuardedCase<readonly string[]>[] = [];
  const forged: Bdd[] = [];

  for (const [has, all] of signedValuesOf(setting, instance, shape, record)) {
    const is = bdd.and(guard, has);
    if (!bdd.intersects(is, setting.possible)) continue;
    const names: string[] = [];
    for (const signed of all) {
      const certificate = signatures.certificates.find(({ schema }) => schema === signed.schema);
      if (certificate === undefined) {
        if ((signed.value as Fields)["by"] === node.id)
          names.push(signsName(signatures.keyOf(signed)));
        else forged.push(bdd.unless(is, whereHeld(signed)));
        continue;
      }
      if (certificate.isMixed) giveUp("it signs a mixed certificate");
      if (instance.traitors === 0) names.push(certifiesName(signatures.keyOf(signed)));

      const voteOf = (by: string): SignedValue => ({
        schema: certificate.votes,
        value: { ...(signed.value as object), by },
      });
      const isBuilt = bdd.unless(is, whereHeld(signed));
      if (!bdd.intersects(isBuilt, setting.possible)) continue;
      const others = ids.filter((id) => id !== node.id).map((id) => whereHeld(voteOf(id)));
      forged.push(bdd.unless(isBuilt, bdd.atLeast(certificate.needed - 1, others)));
      // A node that is one vote short signs by building the certificate.
      const signs = bdd.unless(
        isBuilt,
        bdd.atLeast(certificate.needed, [...others, whereHeld(voteOf(node.id))]),
      );
      emit([[signs, [signsName(signatures.keyOf(voteOf(node.id)))]]]);
    }
    cases.push([is, names]);
  }
  emit(cases);
  run.fail("forge a signature", bdd.any(forged));
};

const followCertificate = (
  setting: SigningSetting,
  shape: SignedShape & { kind: "set" },
  list: GuardedList,
  guard: Bdd,
): void => {
  const { run, guesses, possible } = setting;
  const { bdd } = run;
  const { source, isMerged } =
    list.certificate ?? giveUp("it builds a certificate without contentsOf");
  if (typeof source === "number")
    return giveUp("it passes a certificate on as one of another schema");

  const vote = voteShapeOf(shape);
  const votesOf = new Map<Definite, Bdd[]>();
  for (const [has, { value }] of source) {
    const isUsed = bdd.and(guard, has);
    // Nothing else validates these values, since the certificate has only their contents.
    run.fail(
      "build a certificate of a value that is no vote",
      bdd.unless(isUsed, whereFits(setting, vote, value)),
    );
    followSignatures(setting, vote, value, isUsed);
    for (const [is, voter] of guardedCases(voterIn(run, value)))
      votesOf.getOrInsertComputed(voter, () => []).push(bdd.and(has, is));
  }
  const voters = [...votesOf.values()];
  const hasQuorum = bdd.atLeast(
    shape.needed!,
    voters.map((votes) => bdd.any(votes)),
  );
  run.fail("build a certificate of too few votes", bdd.unless(guard, hasQuorum));
  run.fail(
    "build a certificate with two votes of one node",
    bdd.and(guard, bdd.any(voters.map((votes) => bdd.atLeast(2, votes)))),
  );
  if (!isMerged) return;

  const isTooLarge = bdd.and(
    guard,
    run.where(distinctVotesIn(run, list), (count) => (count as number) > shape.needed!),
  );
  const unbounded = source
    .flatMap(([, { slot }]) => (slot as VoteSlot | undefined)?.collection.path ?? [])
    .find((path) => !guesses.capacities.has(path));
  if (unbounded !== undefined && bdd.intersects(isTooLarge, possible)) {
    // Most rules clear a set as soon as it has a quorum.
    guesses.capacities.set(unbounded, shape.needed! - 1);
    throw new GuessRevised();
  }
  run.fail("build a certificate of more distinct votes than it needs", isTooLarge);
};
