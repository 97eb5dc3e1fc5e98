/** The signatures of loyal nodes that traitors have heard in a run of rounds. */
import { learntFrom, missingFor } from "../adversary/knowledge.ts";
import { CannotHappen } from "../../base/errors.ts";
import type { Instance } from "../../model/instance.ts";
import type { SignedValue } from "../../model/signatures.ts";
import type { EnvelopeTable } from "../network/envelopes.ts";

export class HeardSignatures {
  readonly #sources: { readonly instance: Instance; readonly envelopes: EnvelopeTable };
  readonly #traitors: ReadonlySet<number>;
  /** By key, with the round from which on traitors use them. */
  readonly #heard = new Map<string, { readonly signed: SignedValue; readonly since: number }>();

  constructor(instance: Instance, envelopes: EnvelopeTable, traitors: ReadonlySet<number>) {
    this.#sources = { instance, envelopes };
    this.#traitors = traitors;
  }

  /** Notes what traitors hear. They answer in the round after it, as everybody does. */
  note(sends: readonly number[]): void {
    const { instance, envelopes } = this.#sources;
    for (const sent of sends)
      for (const signed of learntFrom(this.#sources, this.#traitors, sent)) {
        const key = instance.signatures.keyOf(signed);
        const since = envelopes.round(sent) + 1;
        if ((this.#heard.get(key)?.since ?? Infinity) > since)
          this.#heard.set(key, { signed, since });
      }
  }

  /** All that traitors can pass on in what is read in a round. */
  by(round: number): readonly SignedValue[] {
    return [...this.#heard.values()].flatMap(({ signed, since }) =>
      since <= round ? [signed] : [],
    );
  }

  /** @throws CannotHappen if traitors would need a signature that they have not heard. */
  expectFor(said: number): void {
    const round = this.#sources.envelopes.round(said);
    const has = (key: string): boolean => (this.#heard.get(key)?.since ?? Infinity) <= round;
    const missing = missingFor(this.#sources, this.#traitors, said, has);
    if (missing !== null) throw new CannotHappen(`it cannot happen: no traitor has the ${missing}`);
  }
}
