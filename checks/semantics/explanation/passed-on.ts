/**
 * Where messages are signed, what traitors say may follow from all that was sent to one of them:
 * they pass on signatures. Which of them is not looked at, so that a step may count as a cause
 * though another one was.
 */
import type { Step } from "../../results/trace.ts";

export class PassedOn {
  readonly #traitors: ReadonlySet<string>;
  /** The steps that have sent something to a traitor, with their rounds. */
  readonly #told: { readonly step: number; readonly round: number }[] = [];

  /** @param traitors none, unless messages are signed. */
  constructor(traitors: readonly string[]) {
    this.#traitors = new Set(traitors);
  }

  note({ sends, round }: Step, step: number): void {
    if (!sends.some(({ to }) => this.#traitors.has(to))) return;
    this.#told.push({ step, round: round ?? 0 });
  }

  /** The steps that words of a traitor may follow. In rounds it has read them a round before. */
  by(from: string, { round }: Step): readonly number[] {
    if (!this.#traitors.has(from)) return [];
    const latest = round === null ? 0 : round - 2;
    return this.#told.flatMap((told) => (told.round <= latest ? [told.step] : []));
  }
}
