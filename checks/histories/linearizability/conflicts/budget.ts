/** Limits the search for a conflict by steps, so that every machine finds the same one. */
import { type Limits, type Search, takeTurn } from "../decide.ts";

/** Setting up a search takes as long as so many steps, and one more for each operation. */
const SETTING_UP = 16;
/** Steps with large states, such as long queues, take longer: one more for so many bytes. */
const BYTES_A_STEP = 128;

export class Budget {
  readonly #limits: Limits;
  #left: number;

  /** @param limits of the user: they end the work even if steps are left. */
  constructor(limits: Limits, steps: number) {
    this.#limits = limits;
    this.#left = steps;
  }

  get isSpent(): boolean {
    return this.#left <= 0 || this.#limits.pacer.isLate;
  }

  spend(steps: number): void {
    this.#left -= steps;
  }

  /**
   * Whether a search finds an order; null if it takes too much.
   * @param size the number of its operations.
   * @param most steps. By default a hard search leaves most of the budget for others.
   */
  async run(search: Search, size: number, most = this.#left / 8): Promise<boolean | null> {
    const { pacer, bytes } = this.#limits;
    if (await pacer.isOver()) return null;
    const found = await takeTurn(search, most, pacer, bytes);
    this.spend(SETTING_UP + size + search.steps + search.bytes / BYTES_A_STEP);
    return typeof found === "boolean" ? found : null;
  }
}
