/** Adversary knowledge: every signature of a loyal node that was ever sent to a traitor. */
import { CannotHappen } from "../../base/errors.ts";
import type { Signatures, SignedValue } from "../../model/byzantine/signatures.ts";
import type { Instance } from "../../model/instance.ts";
import type { EnvelopeTable, Interned } from "../network/envelopes.ts";
import { whyUnforgeable } from "./forgeable.ts";

/** The signed values that traitors have collected, keyed by `Signatures.keyOf`. */
export type Knowledge = ReadonlyMap<string, SignedValue>;

/**
 * Returns the signed values that traitors learn from a message: those they could not forge
 * themselves.
 */
export const learntFrom = (
  interned: Interned,
  traitors: ReadonlySet<number>,
  sent: number,
): readonly SignedValue[] => {
  const { indexOf, signatures } = interned.instance;
  const receiver = interned.envelopes.receiver(sent);
  const isTraitor = (id: string): boolean => traitors.has(indexOf.get(id)!);
  if (signatures.isEmpty || !traitors.has(receiver)) return [];

  return revealedBy(interned, sent).filter(
    (signed) => !signatures.canMake(signed, isTraitor, () => false),
  );
};

/** The most lists of signed values that `revealedBy` caches for one table. */
const MAX_CACHED = 1 << 14;
const REVEALED = new WeakMap<EnvelopeTable, Map<string, readonly SignedValue[]>>();

/**
 * Returns the signed values that the receiver of a message can present afterwards. The cache is by
 * the message's signed parts, since many nodes relay the same certificate.
 */
export const revealedBy = (
  { instance, envelopes }: Interned,
  sent: number,
): readonly SignedValue[] => {
  const { signatures } = instance;
  const within = signatures.within(envelopes.type(sent).shape, envelopes.event(sent));
  const cache = REVEALED.getOrInsertComputed(envelopes, () => new Map());
  if (cache.size === MAX_CACHED) cache.clear();
  const key = within.map(signatures.keyOf).join(";");
  return cache.getOrInsertComputed(key, () => derivableFrom(signatures, within));
};

/** Returns the given signed values, and those that can be built by reusing their signatures. */
export const derivableFrom = (
  signatures: Signatures,
  values: readonly SignedValue[],
): readonly SignedValue[] =>
  signatures
    .withLookalikes(values)
    .flatMap((signed) => [signed, ...signatures.partsOfCertificate(signed)]);

/** The signatures of loyal nodes that traitors have collected in a synchronous run. */
export class RoundKnowledge {
  readonly #sources: Interned;
  readonly #traitors: ReadonlySet<number>;
  /** The collected signatures by key, each with the first round in which traitors can use it. */
  readonly #collected = new Map<string, { readonly signed: SignedValue; readonly since: number }>();

  constructor(instance: Instance, envelopes: EnvelopeTable, traitors: ReadonlySet<number>) {
    this.#sources = { instance, envelopes };
    this.#traitors = traitors;
  }

  /**
   * Records the signatures in messages to traitors. Like any node, a traitor can react only in the
   * next round.
   */
  note(sends: readonly number[]): void {
    const { instance, envelopes } = this.#sources;
    for (const sent of sends)
      for (const signed of learntFrom(this.#sources, this.#traitors, sent)) {
        const key = instance.signatures.keyOf(signed);
        const since = envelopes.round(sent) + 1;
        if ((this.#collected.get(key)?.since ?? Infinity) > since)
          this.#collected.set(key, { signed, since });
      }
  }

  /**
   * Returns the loyal nodes' signed values that traitors have seen early enough to put them into
   * messages that arrive in `round`.
   */
  by(round: number): readonly SignedValue[] {
    return [...this.#collected.values()].flatMap(({ signed, since }) =>
      since <= round ? [signed] : [],
    );
  }

  /** @throws CannotHappen if the message needs a signature that traitors have not collected yet. */
  assertForgeable(envelope: number): void {
    const round = this.#sources.envelopes.round(envelope);
    const holdsKey = (key: string): boolean =>
      (this.#collected.get(key)?.since ?? Infinity) <= round;
    const reason = whyUnforgeable(this.#sources, this.#traitors, envelope, holdsKey);
    if (reason !== null) throw new CannotHappen(`it cannot happen: ${reason}`);
  }
}
