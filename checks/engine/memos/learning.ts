/** Adversary knowledge: the signed values that traitors learn from the messages they receive. */
import { learntFrom } from "../../semantics/adversary/knowledge.ts";
import type { StepSources } from "./steps.ts";

type Sources = Omit<StepSources, "steps">;

export class Learning {
  /** The schemas of all signed values that were sent to traitors. */
  readonly schemas = new Set<number>();
  readonly #sources: Sources;
  readonly #memo = new Map<ReadonlySet<number>, Map<number, readonly number[]>>();

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /**
   * Returns the ids of the signed values that traitors learn by receiving messages among `sends`.
   * In a synchronous model, each value yields one id per loyal node, because every loyal node's
   * inbox stores a copy of what the traitors know.
   */
  from(traitors: ReadonlySet<number>, sends: readonly number[]): readonly number[] {
    const { instance, envelopes } = this.#sources;
    if (instance.signatures.isEmpty || traitors.size === 0) return [];

    const toTraitors = sends.filter((sent) => traitors.has(envelopes.receiver(sent)));
    return [...new Set(toTraitors.flatMap((sent) => this.#learntFromMessage(traitors, sent)))];
  }

  #learntFromMessage(traitors: ReadonlySet<number>, sent: number): readonly number[] {
    const byMessage = this.#memo.getOrInsertComputed(traitors, () => new Map());
    return byMessage.getOrInsertComputed(sent, () => this.#derive(traitors, sent));
  }

  #derive(traitors: ReadonlySet<number>, sent: number): readonly number[] {
    const { instance, envelopes } = this.#sources;
    const learnt = learntFrom(this.#sources, traitors, sent);
    const { shape } = envelopes.type(sent);
    for (const { schema } of instance.signatures.within(shape, envelopes.payload(sent)))
      this.schemas.add(schema);

    if (!instance.inRounds) return learnt.map((signed) => envelopes.internKnown(0, signed, 0));
    // Like any node, a traitor can use a received value only from the next round on.
    const round = envelopes.round(sent) + 1;
    const loyal = instance.nodes.filter(({ index }) => !traitors.has(index));
    return learnt.flatMap((signed) =>
      loyal.map(({ index }) => envelopes.internKnown(index, signed, round)),
    );
  }
}
