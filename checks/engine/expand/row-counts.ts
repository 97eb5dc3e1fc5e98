/**
 * Coverage counters of one inner loop: the number of states that used each transition list or
 * passed each gate (a guard on the environment). They are added to the coverage when lists are
 * evicted, and when the search pauses or ends.
 */
import { grown } from "../../base/memory/byte-table.ts";
import { isEnabled } from "../states/enabled.ts";
import { COUNTER, entriesOf, GATE_COUNTER } from "../store/entries.ts";
import type { Tables } from "../states/tables.ts";

export class RowCounts {
  readonly #tables: Tables;
  /** The number of states per list or gate counter. The inner loop increments those of lists. */
  rows = new Int32Array(64);
  /** The counters of the gates (guards) passed in the current state, and their number. */
  #passes = new Int32Array(64);
  passed = 0;

  constructor(tables: Tables) {
    this.#tables = tables;
  }

  /** Grows the counter array to cover all transition lists. */
  reserve(): void {
    const { counters } = this.#tables.lists.pool;
    if (counters > this.rows.length) this.rows = grown(this.rows, counters);
  }

  /** Records that an action passed its gate (guard); counted once the state is fully expanded. */
  pass(counter: number): void {
    if (this.passed === this.#passes.length) this.#passes = grown(this.#passes, this.passed + 1);
    this.#passes[this.passed++] = counter;
  }

  /** Commits the counts of passed gates (guards). Call it when a state is fully expanded. */
  countPasses(): void {
    for (let at = 0; at < this.passed; at++) this.rows[this.#passes[at]!]!++;
    this.passed = 0;
  }

  /** Rolls back the use counts of the first `places` transition lists of a half-expanded state. */
  abandon(columns: readonly number[], places: number): void {
    const { lists } = this.#tables;
    for (let place = 0; place < places; place++)
      this.rows[lists.pool.words[lists.listAt(place, columns) + COUNTER]!]!--;
    this.passed = 0;
  }

  /** Rolls back the coverage counts of an expanded state that a limit discards. */
  uncount(columns: readonly number[], row: number): void {
    const { lists } = this.#tables;
    for (let place = 0; place < lists.pool.firsts.length; place++) {
      const start = lists.list(place, lists.numberAt(place, columns), row);
      this.reserve();
      const { words } = lists.pool;
      this.rows[words[start + COUNTER]!]!--;
      for (const entry of entriesOf(words, start))
        if (entry.gate !== null && isEnabled(this.#tables, columns, entry))
          this.rows[words[entry.at + GATE_COUNTER]!]!--;
    }
  }

  /** Adds the counters to the coverage statistics, and resets them. */
  addToCoverage(): void {
    const { lists, steps } = this.#tables;
    steps.coverage.add(lists.pool, this.rows, (step) => steps.rule(step));
    this.rows.fill(0);
  }
}
