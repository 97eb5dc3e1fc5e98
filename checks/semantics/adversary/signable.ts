/**
 * Determines which votes and certificates of one signed schema traitors can produce. For each
 * possible content, the available signers are all traitors, who sign anything, and the loyal nodes
 * whose signatures on that content the traitors have collected.
 */
import { multisetOf } from "../../../models/language/counted-votes.ts";
import { areEqual, range } from "../../base/collections.ts";
import { allowedMultisets, isSubMultiset, subsetsOf } from "../../base/combinatorics.ts";
import {
  contentsIn,
  hasDistinctRepresentatives,
  type Signatures,
  type SignedValue,
} from "../../model/byzantine/signatures.ts";

/**
 * A vote or certificate with signatures of loyal nodes, which traitors have received and can reuse.
 * `key` identifies it, as computed by `Signatures.keyOf`.
 */
export interface KnownValue {
  readonly key: string;
  readonly signed: SignedValue;
}

interface Sources {
  readonly signatures: Signatures;
  /** The schema id (see `Signatures`) of the signed votes from which the certificates are built. */
  readonly votes: number;
  readonly ids: readonly string[];
  readonly traitors: readonly string[];
}

/**
 * A set of values that nodes can vote for, as ascending indices into the list of all such values.
 */
type Indices = readonly number[];

export class Signable {
  readonly #contents: readonly object[];
  readonly #sources: Sources;
  /** Maps the key of a signed vote to its signer and the index of the signed content. */
  readonly #votes = new Map<string, { readonly at: number; readonly by: string }>();
  /**
   * Reuses one `Set` object for each set of signable values. The key lists the members' indices in
   * `#contents`.
   */
  readonly #sets = new Map<string, ReadonlySet<object>>();

  constructor(contents: readonly object[], sources: Sources) {
    this.#contents = contents;
    this.#sources = sources;
    for (const [at, content] of contents.entries())
      for (const by of sources.ids) this.#votes.set(this.#keyOf(content, by), { at, by });
  }

  /**
   * Pairs each value that can be signed with the nodes whose signatures on that value traitors can
   * present: all traitors, and the loyal signers of the collected `votes`.
   */
  signers(votes: readonly KnownValue[]): readonly (readonly [object, readonly string[]])[] {
    const signers = this.#signers(votes);
    return this.#contents.map((content, at) => [content, signers[at]!]);
  }

  /**
   * Returns the values for which traitors can present a quorum certificate. Either they have
   * received such a certificate, or they can assemble `needed` signatures on the value: their own,
   * plus the received `votes` of loyal nodes.
   */
  proved(
    votes: readonly KnownValue[],
    certificates: readonly KnownValue[],
    needed: number,
  ): readonly object[] {
    const signers = this.#signers(votes);
    const known = new Set(this.#indicesIn(certificates).flat());
    return this.#contents.filter((_, at) => signers[at]!.length >= needed || known.has(at));
  }

  /**
   * Lists the certificates that traitors can present if the signers need not sign the same value.
   * Such a certificate is just the set of its signed values: the three votes A, A and B give {A,
   * B}.
   *
   * Traitors can reuse one of the received `certificates`. They can also assemble a set from their
   * own signatures and the received `votes`. That takes `needed` different signers, with one vote
   * per signer and at least one vote per value.
   *
   * The sets are sorted by size, then by the indices of their values.
   */
  provedSets(
    votes: readonly KnownValue[],
    certificates: readonly KnownValue[],
    needed: number,
  ): readonly ReadonlySet<object>[] {
    const signers = this.#signers(votes);
    const known = this.#indicesIn(certificates);
    const { traitors } = this.#sources;
    const hasOnlyTraitors = (at: number): boolean => signers[at] === traitors;
    const isSubset = (chosen: Indices, certificate: Indices): boolean =>
      chosen.every((at) => certificate.includes(at));
    const all = [...this.#contents.keys()];
    const withLoyalSigner = all.filter(
      (at) => !hasOnlyTraitors(at) || known.some((certificate) => certificate.includes(at)),
    );

    // Build the sets of signed values by size: extend each set by one more value. Abandon a set if
    // its values cannot each have a different signer, unless a received certificate contains them
    // all.
    const found: Indices[] = [];
    let chosen: readonly Indices[] = [[]];
    for (let size = 1; size <= needed; size++) {
      const larger = chosen.flatMap((before) => {
        // A traitor counts as only one signer of a certificate. So with t traitors, at most t of
        // the certificate's values can lack a loyal signer.
        const isFull = before.filter(hasOnlyTraitors).length >= traitors.length;
        return (isFull ? withLoyalSigner : all)
          .filter((at) => at > (before.at(-1) ?? -1))
          .map((at) => [...before, at]);
      });
      chosen = larger.filter((indices) => {
        const signersByContent = indices.map((at) => signers[at]!);
        const isSigned = hasDistinctRepresentatives(signersByContent);
        const isCollected = known.some(
          (certificate) => certificate.length === size && isSubset(indices, certificate),
        );
        if (isCollected || (isSigned && new Set(signersByContent.flat()).size >= needed))
          found.push(indices);
        return isSigned || known.some((certificate) => isSubset(indices, certificate));
      });
    }
    return found.map(this.#setOf);
  }

  /**
   * Like `provedSets`, for certificates that keep their counts. Such a certificate has one vote each
   * of `needed` or more signers.
   */
  provedMultisets(
    votes: readonly KnownValue[],
    certificates: readonly KnownValue[],
    needed: number,
  ): readonly ReadonlySet<object>[] {
    const signers = this.#signers(votes);
    const known = this.#indicesIn(certificates);
    const isSigned = (indices: Indices): boolean =>
      hasDistinctRepresentatives(indices.map((at) => signers[at]!));
    const isKnown = (indices: Indices): boolean => known.some((other) => areEqual(other, indices));
    return allowedMultisets(
      range(this.#contents.length),
      (indices) => isSigned(indices) || known.some((other) => isSubMultiset(indices, other)),
    )
      .filter((indices) => indices.length >= needed && (isKnown(indices) || isSigned(indices)))
      .map(this.#setOf);
  }

  /** Returns the multisets of values that have from `needed` votes to one for each node. */
  allMultisets(needed: number): readonly ReadonlySet<object>[] {
    const maxSize = Math.max(needed, this.#sources.ids.length);
    return allowedMultisets(range(this.#contents.length), ({ length }) => length <= maxSize)
      .filter(({ length }) => length >= needed)
      .map(this.#setOf);
  }

  /**
   * Returns all non-empty sets of at most `maxSize` values that can be signed, sorted by size, then
   * by the values' indices in `#contents`.
   */
  allSets(maxSize: number): readonly ReadonlySet<object>[] {
    return subsetsOf(range(this.#contents.length), maxSize).slice(1).map(this.#setOf);
  }

  #signers(votes: readonly KnownValue[]): readonly (readonly string[])[] {
    const { ids, traitors } = this.#sources;
    const signers = this.#contents.map(() => traitors);
    for (const { key } of votes) {
      const vote = this.#votes.get(key);
      if (vote === undefined) continue;
      const before = signers[vote.at]!;
      signers[vote.at] = ids.filter((id) => id === vote.by || before.includes(id));
    }
    return signers;
  }

  /**
   * Converts each certificate to the sorted indices of the values that its signers voted for. The
   * indices refer to `#contents`, the list of values that traitors can sign. A certificate with any
   * other value is skipped.
   */
  #indicesIn(certificates: readonly KnownValue[]): readonly Indices[] {
    const [anySigner] = this.#sources.ids;
    return certificates.flatMap(({ signed: { value } }) => {
      const indices = contentsIn(value).map(
        (content) => this.#votes.get(this.#keyOf(content, anySigner!))?.at,
      );
      return indices.every((at) => at !== undefined) ? [indices.toSorted((a, b) => a - b)] : [];
    });
  }

  readonly #setOf = (indices: Indices): ReadonlySet<object> =>
    this.#sets.getOrInsertComputed(indices.join(), () =>
      multisetOf(indices.map((at) => this.#contents[at]!)),
    );

  #keyOf(content: object, by: string): string {
    const { signatures, votes } = this.#sources;
    return signatures.keyOf({ schema: votes, value: { ...content, by } });
  }
}
