/**
 * Causal predecessors of traitors' messages in models with signatures. Traitors relay signatures,
 * so any step that sent a message to a traitor may be a cause. This over-approximates: it ignores
 * which signatures are used.
 */
import type { Step } from "../../results/trace.ts";

export class SignatureSources {
  readonly #traitors: ReadonlySet<string>;
  /** The steps that sent a message to a traitor, with their rounds. */
  readonly #sentToTraitors: { readonly step: number; readonly round: number }[] = [];

  /** @param traitors the traitors' ids; empty if messages are not signed. */
  constructor(traitors: readonly string[]) {
    this.#traitors = new Set(traitors);
  }

  note({ sends, round }: Step, step: number): void {
    if (!sends.some(({ to }) => this.#traitors.has(to))) return;
    this.#sentToTraitors.push({ step, round: round ?? 0 });
  }

  /**
   * Returns the steps that a traitor's message may depend on. In synchronous models, the traitor
   * must have received their messages in an earlier round.
   */
  by(from: string, { round }: Step): readonly number[] {
    if (!this.#traitors.has(from)) return [];
    const latest = round === null ? 0 : round - 2;
    return this.#sentToTraitors.flatMap((sent) => (sent.round <= latest ? [sent.step] : []));
  }
}
