/** Shares one thread between a search and lemmas. */

/** Lemmas may run for this share of the search's time. The rest of a tenth is for their garbage. */
const SHARE_OF_LEMMAS = 0.08;

export class LemmaTurns {
  #elapsed = 0;
  #spent = 0;
  #wake = (): void => {};

  /** @param seconds since the check began; `Infinity` once no search is left to be delayed. */
  advanceTo(seconds: number): void {
    this.#elapsed = seconds;
    this.#wake();
  }

  /** Charges the seconds of the lemmas' last turn, and resolves when they may take the next. */
  readonly awaitTurn = async (seconds: number): Promise<void> => {
    this.#spent += seconds;
    while (this.#spent > SHARE_OF_LEMMAS * (this.#elapsed - this.#spent))
      await new Promise<void>((resolve) => (this.#wake = resolve));
  };
}
