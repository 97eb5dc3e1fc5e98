/**
 * The list of signatures that traitors have collected from loyal nodes. In synchronous models each
 * loyal node stores such a list next to its inbox, since it determines what can be forged for the
 * node. Asynchronous models have one global list.
 *
 * Most votes matter only as parts of one certificate that does not name its signers, like a
 * threshold signature. Once traitors have a quorum of such votes, the certificate replaces them in
 * the list. That merges the states which differ only in who has voted.
 */
import type { Instance, MessageType } from "../../model/instance.ts";
import { partsOf, signedShapesIn } from "../../model/schema/shape.ts";
import type { EnvelopeTable } from "./envelopes.ts";
import type { Inbox } from "./inbox.ts";

/**
 * Adds a signed value to those that Byzantine nodes have collected. Each entry records the first
 * round in which they can use it. If they already have the value, the entry with the earlier round
 * is kept.
 */
export const withEarliest = (known: Inbox, value: number, envelopes: EnvelopeTable): Inbox => {
  const before = [...known].find((other) => envelopes.hasSameContent(other, value));
  if (before !== undefined && envelopes.round(before) <= envelopes.round(value)) return known;
  return [...[...known].filter((other) => other !== before), value];
};

/**
 * The quorum certificate that traitors can build from matching signed votes: its interned id, and
 * the number of votes `needed`.
 */
interface TargetCertificate {
  readonly certificate: number;
  readonly needed: number;
}

export class SignatureLearner {
  readonly #instance: Instance;
  readonly #envelopes: EnvelopeTable;
  /**
   * Lists the types of signed vote that are of use in only one type of certificate, and so can be
   * replaced by that certificate once traitors hold a quorum. The value is the certificate's schema
   * id and quorum size. It is stored under two keys: the schema ids of the vote and of the
   * certificate.
   */
  readonly #schemas = new Map<number, { readonly schema: number; readonly needed: number }>();
  /**
   * Memo from a collected vote to the certificate that replaces it once there is a quorum; null if
   * no certificate may replace it.
   */
  readonly #targets = new Map<number, TargetCertificate | null>();

  constructor(instance: Instance, envelopes: EnvelopeTable) {
    this.#instance = instance;
    this.#envelopes = envelopes;
    if (instance.signatures.isEmpty) return;

    const { certificates } = instance.signatures;
    const sentSingly = new Set(
      instance.nodes.flatMap((node) => node.receives.flatMap(this.#singleVoteSchemasIn)),
    );
    for (const { schema, votes, needed, isMixed } of certificates) {
      const isOnly = certificates.every(
        (other) => other.votes !== votes || other.schema === schema,
      );
      if (isMixed || !isOnly || sentSingly.has(votes)) continue;
      this.#schemas.set(votes, { schema, needed }).set(schema, { schema, needed });
    }
  }

  /**
   * Adds a signed value to the sorted list that Byzantine nodes have collected, replacing a quorum
   * of votes by their certificate.
   */
  readonly learn = (known: readonly number[], value: number): readonly number[] => {
    const target = this.#targetOf(value);
    if (target === null) return known.includes(value) ? known : ascending([...known, value]);

    const { certificate, needed } = target;
    if (known.includes(certificate)) return known;

    const isVote = (other: number): boolean => this.#targetOf(other)?.certificate === certificate;
    const votes = new Set(known.filter(isVote)).add(value);
    const isProved = value === certificate || votes.size + this.#instance.traitors >= needed;
    const rest = known.filter((other) => !isVote(other));
    return ascending([...rest, ...(isProved ? [certificate] : votes)]);
  };

  #targetOf(value: number): TargetCertificate | null {
    return this.#targets.getOrInsertComputed(value, () => {
      const signed = this.#envelopes.known(value);
      const found = this.#schemas.get(signed.schema);
      if (found === undefined) return null;

      const { by: _, ...contents } = signed.value as { readonly by?: string };
      const proved = { schema: found.schema, value: contents };
      const certificate = this.#envelopes.internKnown(this.#envelopes.receiver(value), proved, 0);
      return { certificate, needed: found.needed };
    });
  }

  /**
   * Returns the schema ids of the signed votes that a message type carries singly, outside a
   * certificate. Traitors need the vote itself to forge such a message, so their collected votes of
   * these schemas must never be replaced by a certificate. Votes that the reduction `countsVotes`
   * delivers are left out, since `Forwarding` models how traitors relay those.
   */
  readonly #singleVoteSchemasIn = ({ shape, votes }: MessageType): readonly number[] => {
    const { signatures } = this.#instance;
    const isCounted = votes !== null && typeof votes.has === "object";
    const sentSingly = isCounted ? partsOf(shape).flatMap(partsOf) : [shape];
    const single = sentSingly.flatMap(signedShapesIn).filter(({ needed }) => needed === undefined);
    return single.map(signatures.schemaOf);
  };
}

const ascending = (values: readonly number[]): readonly number[] =>
  values.toSorted((a, b) => a - b);
