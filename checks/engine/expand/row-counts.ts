/**
 * One walker's counters: how many rows have used each transition list, and passed each gate. They
 * are added to the coverage when lists are cleared, and when the search pauses or ends.
 */
import { grown } from "../../base/memory/byte-table.ts";
import { isEnabled } from "../states/enabled.ts";
import { COUNTER, entriesOf, GATE_COUNTER } from "../store/entries.ts";
import type { Tables } from "../states/tables.ts";

export class RowCounts {
  readonly #tables: Tables;
  /** Rows by counter of a list or gate. The inner loop increments those of lists itself. */
  rows = new Int32Array(64);
  /** Counters of the gates passed in the current row, and how many they are. */
  #passes = new Int32Array(64);
  passed = 0;

  constructor(tables: Tables) {
    this.#tables = tables;
  }

  /** Makes room for the counters of all lists. */
  reserve(): void {
    const { counters } = this.#tables.lists.pool;
    if (counters > this.rows.length) this.rows = grown(this.rows, counters);
  }

  /** Records a passed gate. It counts once the row is finished. */
  pass(counter: number): void {
    if (this.passed === this.#passes.length) this.#passes = grown(this.#passes, this.passed + 1);
    this.#passes[this.passed++] = counter;
  }

  /** Counts the gates passed in the current row. Call it when the row is finished. */
  countPasses(): void {
    for (let at = 0; at < this.passed; at++) this.rows[this.#passes[at]!]!++;
    this.passed = 0;
  }

  /** Reverts the use counts of the first `places` lists of an abandoned row. */
  abandon(columns: readonly number[], places: number): void {
    const { lists } = this.#tables;
    for (let place = 0; place < places; place++)
      this.rows[lists.pool.words[lists.listAt(place, columns) + COUNTER]!]!--;
    this.passed = 0;
  }

  /** Reverts the counts of an expanded row that a limit discards. */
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

  /** Adds the counts to the coverage, and resets them. */
  addToCoverage(): void {
    const { lists, steps } = this.#tables;
    steps.coverage.add(lists.pool, this.rows, (step) => steps.rule(step));
    this.rows.fill(0);
  }
}
