/** The coverage counters that the inner loop increments. Each successor generator has its own. */
import { grown } from "../../base/memory/byte-table.ts";

export class Counters {
  /**
   * Coverage counters: the number of states that used each memoised list of a node's transitions
   * (incremented by the search's inner loop) or satisfied each guard.
   */
  rows: Int32Array = new Int32Array(64);
  /** The coverage counters of the guards that hold in the current state, and their number. */
  #passes = new Int32Array(64);
  passed = 0;

  /**
   * Records that an action's guard holds; counted for coverage once the state is fully expanded.
   */
  pass(counter: number): void {
    if (this.passed === this.#passes.length) this.#passes = grown(this.#passes, this.passed + 1);
    this.#passes[this.passed++] = counter;
  }

  /**
   * Counts the guards that held in a state for coverage. Call it when the state is fully expanded.
   */
  countPasses(): void {
    for (let at = 0; at < this.passed; at++) this.rows[this.#passes[at]!]!++;
    this.passed = 0;
  }
}
