/**
 * Lets traitors forward the signed votes they have received, under the reduction `countsVotes`,
 * which delivers a whole quorum in one step. A copy from the traitor is put into the inbox of each
 * loyal node that counts such votes, and counts like any other vote. No copy is needed if the same
 * step sends the vote to that node directly.
 */
import type { Interned } from "../network/envelopes.ts";
import { accepts } from "../../model/schema/explain.ts";
import { isSignedShape, partsOf } from "../../model/schema/shape.ts";
import { learntFrom } from "./knowledge.ts";

/**
 * Two message ids for one signed vote and one receiver: the vote as `forwarded` by a traitor, and
 * as sent `direct` by its signer. If a step sends the direct message, the forwarded copy is not
 * needed.
 */
interface Copy {
  readonly forwarded: number;
  readonly direct: number;
}

export class Forwarding {
  readonly #sources: Interned;
  readonly #isNeeded: boolean;
  /**
   * Caches, for a message sent to a traitor, the signed votes in it that traitors can forward to
   * loyal nodes. The key is the traitors' indices followed by the message's id.
   */
  readonly #copies = new Map<string, readonly Copy[]>();

  constructor(sources: Interned) {
    const { scenario, signatures, traitors } = sources.instance;
    this.#sources = sources;
    this.#isNeeded = scenario.countsVotes === true && traitors > 0 && !signatures.isEmpty;
  }

  /**
   * Returns `sends`, the ids of a step's messages, plus forwarded votes: if the step sends a signed
   * vote to a traitor, loyal nodes get a copy from the traitor. Adds nothing unless the scenario
   * has `countsVotes`.
   */
  with(traitors: ReadonlySet<number>, sends: readonly number[]): readonly number[] {
    if (!this.#isNeeded) return sends;

    const copies = sends
      .filter((sent) => traitors.has(this.#sources.envelopes.receiver(sent)))
      .flatMap((sent) =>
        this.#copies.getOrInsertComputed([...traitors, sent].join(), () =>
          this.#copiesOf(traitors, sent),
        ),
      )
      .filter(({ direct }) => !sends.includes(direct));
    return [...sends, ...copies.map(({ forwarded }) => forwarded)];
  }

  #copiesOf(traitors: ReadonlySet<number>, sent: number): readonly Copy[] {
    const { instance, envelopes } = this.#sources;
    const { nodes, indexOf, signatures } = instance;
    const learnt = learntFrom(this.#sources, traitors, sent);
    const loyal = nodes.filter(({ index }) => !traitors.has(index));

    return loyal.flatMap(({ index, receives }) =>
      receives.flatMap(({ votes, shape }, tag) => {
        const [vote] = partsOf(shape);
        const has = votes?.has;
        if (typeof has !== "object" || vote === undefined || !isSignedShape(vote)) return [];

        return learnt
          .filter(
            ({ schema, value }) => schema === signatures.schemaOf(vote) && accepts(vote, value),
          )
          .map(({ value }) => {
            const sentBy = (sender: number) =>
              envelopes.intern(sender, index, tag, { [has.signed]: value });
            const signer = indexOf.get((value as { readonly by: string }).by)!;
            return { forwarded: sentBy(envelopes.receiver(sent)), direct: sentBy(signer) };
          });
      }),
    );
  }
}
