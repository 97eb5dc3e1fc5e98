/** Bounds counterexample minimization by steps rather than time, so that it is deterministic. */
import { type OrderLimits, type ResumableSearch, runSlice } from "../decide.ts";

/** Fixed cost of setting up a search, in steps. Each operation adds one more step. */
const SETUP_STEPS = 16;
/** Large states, such as long queues, are slower: charge one extra step per this many bytes. */
const BYTES_PER_STEP = 128;

export class StepBudget {
  readonly #limits: OrderLimits;
  #remainingSteps: number;

  /**
   * @param limits the user's time and memory limits, which can end a search before its step budget
   * is used up.
   */
  constructor(limits: OrderLimits, steps: number) {
    this.#limits = limits;
    this.#remainingSteps = steps;
  }

  get isSpent(): boolean {
    return this.#remainingSteps <= 0 || this.#limits.pacer.isLate;
  }

  spend(steps: number): void {
    this.#remainingSteps -= steps;
  }

  /**
   * Runs a search for a valid order of operations, and subtracts its cost from the budget. Returns
   * whether such an order exists, or null if a limit stopped the search.
   * @param size the number of operations in the search.
   * @param maxSteps defaults to an eighth of the remaining budget, leaving most for other searches.
   */
  async run(
    search: ResumableSearch,
    size: number,
    maxSteps = this.#remainingSteps / 8,
  ): Promise<boolean | null> {
    if (await this.#limits.pacer.yieldAndCheckStop()) return null;
    const found = await runSlice(search, maxSteps, this.#limits);
    this.spend(SETUP_STEPS + size + search.steps + search.bytes / BYTES_PER_STEP);
    return typeof found === "boolean" ? found : null;
  }
}
