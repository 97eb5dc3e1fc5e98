/** The signatures of loyal nodes that traitors have collected in a synchronous run. */
import { CannotHappen } from "../../base/errors.ts";
import type { SignedValue } from "../../model/byzantine/signatures.ts";
import type { Instance } from "../../model/instance.ts";
import { learntFrom, missingFor } from "../adversary/knowledge.ts";
import type { EnvelopeTable } from "../network/envelopes.ts";

export class HeardSignatures {
  readonly #sources: { readonly instance: Instance; readonly envelopes: EnvelopeTable };
  readonly #traitors: ReadonlySet<number>;
  /** The collected signatures by key, each with the first round in which traitors can use it. */
  readonly #heard = new Map<string, { readonly signed: SignedValue; readonly since: number }>();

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
        if ((this.#heard.get(key)?.since ?? Infinity) > since)
          this.#heard.set(key, { signed, since });
      }
  }

  /** Returns the signatures that traitors can use in messages received in the given round. */
  by(round: number): readonly SignedValue[] {
    return [...this.#heard.values()].flatMap(({ signed, since }) =>
      since <= round ? [signed] : [],
    );
  }

  /** @throws CannotHappen if the message needs a signature that traitors have not collected yet. */
  assertForgeable(said: number): void {
    const round = this.#sources.envelopes.round(said);
    const has = (key: string): boolean => (this.#heard.get(key)?.since ?? Infinity) <= round;
    const missing = missingFor(this.#sources, this.#traitors, said, has);
    if (missing !== null) throw new CannotHappen(`it cannot happen: no traitor has the ${missing}`);
  }
}
