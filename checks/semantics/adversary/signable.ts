/**
 * All contents that can be signed under one schema, with their available signers: traitors can sign
 * anything, and have collected some signatures of loyal nodes.
 */
import { getOrCreate, range } from "../../base/collections.ts";
import { subsetsOf } from "../../base/combinatorics.ts";
import {
  hasDistinctRepresentatives,
  type Signatures,
  type SignedValue,
} from "../../model/byzantine/signatures.ts";

/** A value signed by loyal nodes that traitors have collected, and its key. */
export interface KnownValue {
  readonly key: string;
  readonly signed: SignedValue;
}

interface Sources {
  readonly signatures: Signatures;
  /** The id of the schema for single signed votes on these contents. */
  readonly votes: number;
  readonly ids: readonly string[];
  readonly traitors: readonly string[];
}

/** Ascending indices into the list of all values that can be signed under one schema. */
type Indices = readonly number[];

export class Signable {
  readonly #contents: readonly object[];
  readonly #sources: Sources;
  /** Maps the key of a signed vote to its signer and the index of the signed content. */
  readonly #votes = new Map<string, { readonly at: number; readonly by: string }>();
  /** Memo of sets of values that can be signed, keyed by the indices of their members. */
  readonly #sets = new Map<string, ReadonlySet<object>>();

  constructor(contents: readonly object[], sources: Sources) {
    this.#contents = contents;
    this.#sources = sources;
    for (const [at, content] of contents.entries())
      for (const by of sources.ids) this.#votes.set(this.#keyOf(content, by), { at, by });
  }

  /**
   * Returns each signable content with the nodes whose signatures on it are available to traitors.
   */
  signers(votes: readonly KnownValue[]): readonly (readonly [object, readonly string[]])[] {
    const signers = this.#signers(votes);
    return this.#contents.map((content, at) => [content, signers[at]!]);
  }

  /**
   * Returns the values for which Byzantine nodes can present a quorum certificate: those with a
   * quorum of signatures, or in a collected certificate.
   * @param shown the certificates that they have collected.
   */
  proved(
    votes: readonly KnownValue[],
    shown: readonly KnownValue[],
    needed: number,
  ): readonly object[] {
    const signers = this.#signers(votes);
    const known = new Set(this.#indicesIn(shown).flat());
    return this.#contents.filter((_, at) => signers[at]!.length >= needed || known.has(at));
  }

  /**
   * Returns the sets of values for which Byzantine nodes can present one quorum certificate: those
   * with a distinct signer per value and a quorum of signers in total, and those in a collected
   * certificate. Sorted by size, then by index.
   */
  provedSets(
    votes: readonly KnownValue[],
    shown: readonly KnownValue[],
    needed: number,
  ): readonly ReadonlySet<object>[] {
    const signers = this.#signers(votes);
    const known = this.#indicesIn(shown);
    const { traitors } = this.#sources;
    const isOwn = (at: number): boolean => signers[at] === traitors;
    const isIn = (chosen: Indices, one: Indices): boolean => chosen.every((at) => one.includes(at));
    const all = [...this.#contents.keys()];
    const ofOthers = all.filter((at) => !isOwn(at) || known.some((one) => one.includes(at)));
    const found: Indices[] = [];
    let chosen: readonly Indices[] = [[]];
    for (let size = 1; size <= needed; size++) {
      const larger = chosen.flatMap((before) => {
        // Each Byzantine node signs at most one of the values in a certificate.
        const isFull = before.filter(isOwn).length >= traitors.length;
        return (isFull ? ofOthers : all)
          .filter((at) => at > (before.at(-1) ?? -1))
          .map((at) => [...before, at]);
      });
      chosen = larger.filter((places) => {
        const each = places.map((at) => signers[at]!);
        const isSigned = hasDistinctRepresentatives(each);
        const isShown = known.some((one) => one.length === size && isIn(places, one));
        if (isShown || (isSigned && new Set(each.flat()).size >= needed)) found.push(places);
        return isSigned || known.some((one) => isIn(places, one));
      });
    }
    return found.map(this.#setOf);
  }

  /** Returns all non-empty sets of at most `most` values, in the order of `provedSets`. */
  allSets(most: number): readonly ReadonlySet<object>[] {
    return subsetsOf(range(this.#contents.length), most).slice(1).map(this.#setOf);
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
   * Returns the indices of each certificate's contents, skipping certificates with contents that
   * traitors cannot construct.
   */
  #indicesIn(shown: readonly KnownValue[]): readonly Indices[] {
    const [anybody] = this.#sources.ids;
    return shown.flatMap(({ signed: { value } }) => {
      const contents = value instanceof Set ? [...value] : [value];
      const places = contents.map((one) => this.#votes.get(this.#keyOf(one, anybody!))?.at);
      return places.every((at) => at !== undefined) ? [places.toSorted((a, b) => a - b)] : [];
    });
  }

  readonly #setOf = (places: Indices): ReadonlySet<object> =>
    getOrCreate(this.#sets, places.join(), () => new Set(places.map((at) => this.#contents[at]!)));

  #keyOf(content: object, by: string): string {
    const { signatures, votes } = this.#sources;
    return signatures.keyOf({ schema: votes, value: { ...content, by } });
  }
}
