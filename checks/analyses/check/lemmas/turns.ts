/**
 * Shares one thread between a search and lemmas, which get at most a tenth of the search's time.
 * Building a local graph cannot be suspended, so each turn starts afresh, with twice the time.
 */
import type { CheckOptions } from "../../../results/check-options.ts";

const FIRST_TURN_SECONDS = 0.25;
const SHARE_OF_LEMMAS = 0.1;

/** Runs the lemmas, which report their progress and stop when the signal is aborted. */
type Turn<Result> = (
  options: Required<Pick<CheckOptions, "signal" | "onProgress">>,
) => Promise<Result>;

export class LemmaTurns {
  #elapsed = 0;
  #wake = (): void => {};

  /** @param seconds since the check began; `Infinity` once no search is left to be delayed. */
  advanceTo(seconds: number): void {
    this.#elapsed = seconds;
    this.#wake();
  }

  /** Returns the result of the first turn that ends within its time. */
  async run<Result>(takeTurn: Turn<Result>): Promise<Result> {
    for (let spent = 0, length = FIRST_TURN_SECONDS; ; spent += length, length *= 2) {
      while (spent + length > SHARE_OF_LEMMAS * (this.#elapsed - spent))
        await new Promise<void>((resolve) => (this.#wake = resolve));

      const turn = new AbortController();
      const result = await takeTurn({
        signal: turn.signal,
        onProgress: ({ seconds }) => {
          if (seconds >= length && this.#elapsed < Infinity) turn.abort();
        },
      });
      if (!turn.signal.aborted) return result;
    }
  }
}
