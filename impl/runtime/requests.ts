/** The clients' requests that wait for their answers. */
import type { Answer } from "../core.ts";
import { Timers } from "./timers.ts";

export class Requests<Result> {
  readonly #pending = new Map<number, (answer: Answer<Result>) => void>();
  readonly #timers = new Timers<number>((id) => this.#giveUp(id, "timeout"));
  readonly #counts = { done: 0, refused: 0, unknown: 0 };
  readonly #timeout: number;
  readonly #onError: (error: unknown) => void;
  #last = 0;

  /** @param onError takes the exceptions of callbacks */
  constructor(timeout: number, onError: (error: unknown) => void) {
    this.#timeout = timeout;
    this.#onError = onError;
  }

  /** Returns the request's id. */
  add(answered: (answer: Answer<Result>) => void): number {
    this.#pending.set(++this.#last, answered);
    this.#timers.set(this.#last, this.#timeout);
    return this.#last;
  }

  answer(id: number, answer: Answer<Result>): void {
    const answered = this.#pending.get(id);
    if (answered === undefined) return;
    this.#pending.delete(id);
    this.#timers.cancel(id);
    this.#counts[answer.outcome]++;
    try {
      answered(answer);
    } catch (error) {
      this.#onError(error);
    }
  }

  close(): void {
    this.#timers.clear();
    for (const id of this.#pending.keys()) this.#giveUp(id, "stopped");
  }

  status(): Record<"pending" | Answer["outcome"], number> {
    return { pending: this.#pending.size, ...this.#counts };
  }

  #giveUp(id: number, reason: string): void {
    this.answer(id, { outcome: "unknown", reason });
  }
}
