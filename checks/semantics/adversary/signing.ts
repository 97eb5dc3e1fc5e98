/**
 * Enumerates the signed messages that traitors can forge, in the style of Dolev-Yao: anything built
 * from their own signatures and the signed values that any of them has received.
 *
 * Most collected signatures are irrelevant to a given message. Lists are therefore memoised by the
 * relevant signatures only, and equal lists are shared.
 */
import { subsetsOf } from "../../base/combinatorics.ts";
import type { SignedValue } from "../../model/byzantine/signatures.ts";
import type { Instance, Node } from "../../model/instance.ts";
import { codecOf } from "../../model/schema/codec.ts";
import { domainOf } from "../../model/schema/domain.ts";
import {
  isSignedShape,
  isCertificate,
  partsOf,
  type Shape,
  type SignedShape,
} from "../../model/schema/shape.ts";
import { enumeratePayloads, type Forgery, forgeriesFor, forgeriesIn } from "./forgeries.ts";
import { type KnownValue, Signable } from "./signable.ts";

const FORGERS = new WeakMap<Instance, Map<string, Forger>>();

/**
 * Lists the messages that traitors can forge for a node. Equal lists are the same object.
 * @param collected the values signed by loyal nodes that traitors have collected.
 * @param tag restricts the list to one message type.
 */
export const forgeriesBy = (
  traitors: ReadonlySet<number>,
  collected: readonly SignedValue[],
  instance: Instance,
  node: Node,
  tag?: number,
): readonly Forgery[] => {
  if (instance.signatures.isEmpty) return forgeriesFor(instance, node, tag);
  const forgers = FORGERS.getOrInsertComputed(instance, () => new Map());
  const forger = forgers.getOrInsertComputed(
    [...traitors].join(),
    () => new Forger(instance, traitors),
  );
  return forger.forgeriesFor(node, new CollectedSignatures(instance, collected), tag);
};

/** The signed values that traitors have collected, grouped by schema. */
class CollectedSignatures {
  /**
   * Memoises, for each schema, the values that traitors can forge from the collected signatures.
   */
  readonly forgeable = new Map<Shape, ForgeableValues>();
  readonly #bySchema: ReadonlyMap<number, readonly KnownValue[]>;

  constructor({ signatures }: Instance, values: readonly SignedValue[]) {
    const known = values.map((signed) => ({ key: signatures.keyOf(signed), signed }));
    this.#bySchema = Map.groupBy(known, ({ signed }) => signed.schema);
  }

  of = (schema: number): readonly KnownValue[] => this.#bySchema.get(schema) ?? [];

  /** Returns a memo key that identifies which signed values of these schemas traitors hold. */
  under(schemas: readonly number[]): string {
    const keys = schemas.map((schema) => this.of(schema).map(({ key }) => key));
    return keys.map((schemaKeys) => schemaKeys.toSorted().join("|")).join("/");
  }
}

/** All values of a schema that traitors can forge. Equal lists have the same `number`. */
interface ForgeableValues {
  readonly number: number;
  readonly values: readonly unknown[];
}

/** Enumerates the messages that one set of traitors can forge. */
class Forger {
  readonly #instance: Instance;
  readonly #traitorIds: readonly string[];
  /**
   * Caches the values of each schema that traitors can forge. The inner key encodes only the
   * traitors' relevant knowledge: the signatures that they hold for this schema, and the nested
   * signed values that they can forge.
   */
  readonly #forgeableByShape = new Map<Shape, Map<string, ForgeableValues>>();
  readonly #listIds = new Map<string, number>();
  readonly #forgeries = new Map<string, readonly Forgery[]>();
  /**
   * Caches, for each signed schema, the payloads that traitors could sign. A payload may contain
   * signed values itself, as a proposal contains a certificate. So the inner key encodes which
   * nested values traitors can forge.
   */
  readonly #signable = new Map<Shape, Map<string, Signable>>();
  readonly #keys = new WeakMap<object, string>();
  #listCount = 0;

  constructor(instance: Instance, traitors: ReadonlySet<number>) {
    this.#instance = instance;
    this.#traitorIds = [...traitors].map((index) => instance.nodes[index]!.id);
  }

  forgeriesFor(node: Node, known: CollectedSignatures, tag?: number): readonly Forgery[] {
    const messages = tag === undefined ? node.receives : [node.receives[tag]!];
    const listIds = messages.map((message) =>
      enumeratePayloads(message, ({ shape }) => this.#forgeableValuesOf(shape, known).number),
    );
    return this.#forgeries.getOrInsertComputed([node.role, tag, ...listIds].join(" "), () =>
      forgeriesIn(node, ({ shape }) => this.#forgeableValuesOf(shape, known).values, tag),
    );
  }

  #forgeableValuesOf(shape: Shape, known: CollectedSignatures): ForgeableValues {
    const found = known.forgeable.get(shape);
    if (found !== undefined) return found;

    const { signatures } = this.#instance;
    const cache = this.#forgeableByShape.getOrInsertComputed(shape, () => new Map());
    const signaturesKey = isSignedShape(shape) ? known.under(signatures.schemasOf(shape)) : "";
    const parts = signedWithin(shape).map((inner) => this.#forgeableValuesOf(inner, known).number);
    const forgeable = cache.getOrInsertComputed(`${signaturesKey} ${parts.join()}`, () =>
      this.#enumerate(shape, known, parts.join()),
    );
    known.forgeable.set(shape, forgeable);
    return forgeable;
  }

  /**
   * Enumerates the values of a schema that traitors can forge.
   * @param parts a memo key for what traitors can forge of the signed schemas nested in `shape`,
   * such as the certificates that they could put into a proposal.
   */
  #enumerate(shape: Shape, known: CollectedSignatures, parts: string): ForgeableValues {
    const { everyone } = this.#instance.setting;
    const values = domainOf(shape, everyone, everyone, (inner, contentsOf) => {
      if (inner !== shape) return this.#forgeableValuesOf(inner, known).values;
      const cache = this.#signable.getOrInsertComputed(shape, () => new Map());
      const signable = cache.getOrInsertComputed(parts, () =>
        this.#signableOf(inner, contentsOf()),
      );
      return this.#sign(inner, signable, known);
    });

    // Give the list of forgeable values an id, for use in memo keys. For a signed schema, equal
    // lists must be recognised and share an id, since traitors can often forge the same values from
    // different collected signatures. For an unsigned schema a new id suffices: the list depends
    // only on the schema's signed parts, and is already cached under their ids.
    if (!isSignedShape(shape)) return { number: this.#listCount++, values };
    const codec = codecOf(shape, everyone);
    const keyOf = (value: object): string =>
      this.#keys.getOrInsertComputed(value, () => codec.encode(value).join());
    const name = [shape.kind, ...(values as readonly object[]).map(keyOf)].join("|");
    return { number: this.#listIds.getOrInsertComputed(name, () => this.#listCount++), values };
  }

  #signableOf(shape: SignedShape, contents: readonly object[]): Signable {
    const { signatures, setting } = this.#instance;
    const votes = signatures.schemasOf(shape).at(-1)!;
    return new Signable(contents, {
      signatures,
      votes,
      ids: setting.everyone,
      traitors: signatures.isUnchecked(shape) ? setting.everyone : this.#traitorIds,
    });
  }

  #sign(shape: SignedShape, signable: Signable, known: CollectedSignatures): readonly unknown[] {
    const [certificates, votes] = this.#instance.signatures.schemasOf(shape).map(known.of);
    // An injected bug may accept a single signature as a whole certificate. Traitors can then
    // certify any value, even if the quorum is larger than the number of nodes.
    const isUnchecked = this.#instance.signatures.isUnchecked(shape);
    if (shape.kind === "set" && this.#instance.signatures.keepsCounts)
      return isUnchecked
        ? signable.allMultisets(shape.needed!)
        : signable.provedMultisets(votes!, certificates!, shape.needed!);
    if (shape.kind === "set")
      return isUnchecked
        ? signable.allSets(shape.needed!)
        : signable.provedSets(votes!, certificates!, shape.needed!);
    const needed = isUnchecked ? 0 : shape.needed!;
    if (shape.needed !== undefined) return signable.proved(votes!, certificates!, needed);

    const hasMany = isCertificate(shape);
    return signable.signers(certificates!).flatMap(([value, signers]) => {
      const chosen = hasMany ? subsetsOf(signers).map((ids) => new Set(ids)) : signers;
      return chosen.map((by) => ({ ...value, by }));
    });
  }
}

const SIGNED_WITHIN = new WeakMap<Shape, readonly Shape[]>();

/** Returns the outermost signed schemas nested in a schema. */
const signedWithin = (shape: Shape): readonly Shape[] =>
  SIGNED_WITHIN.getOrInsertComputed(shape, () =>
    partsOf(shape).flatMap((inner) => (isSignedShape(inner) ? [inner] : signedWithin(inner))),
  );
