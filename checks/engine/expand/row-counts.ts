/**
 * Coverage counters of one successor generator: the number of states that used each memoised list
 * of transitions, or satisfied each guard on budgets, links or crashes. They are added to the
 * coverage statistics when lists are evicted, and when the search pauses or ends.
 */
import { grown } from "../../base/memory/byte-table.ts";
import { isEnabled } from "../states/path.ts";
import type { Tables } from "../states/tables.ts";
import { COUNTER, listEntries, GATE_COUNTER } from "../store/entries.ts";
import { Counters } from "./counters.ts";

export class RowCounts extends Counters {
  readonly #tables: Tables;

  constructor(tables: Tables) {
    super();
    this.#tables = tables;
  }

  /** Grows the array of coverage counters: each memoised list of transitions needs one. */
  reserve(): void {
    const { counters } = this.#tables.lists.pool;
    if (counters > this.rows.length) this.rows = grown(this.rows, counters);
  }

  /**
   * Rolls back the action coverage counts of a state whose expansion was abandoned.
   * @param places how many of the state's memoised lists of transitions were already counted.
   */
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
      for (const entry of listEntries(words, start))
        if (entry.gate !== null && isEnabled(this.#tables, columns, entry))
          this.rows[words[entry.at + GATE_COUNTER]!]!--;
    }
  }

  /** Adds the counters to the coverage statistics, and resets them. */
  addToCoverage(): void {
    const { lists, steps } = this.#tables;
    this.reserve();
    steps.coverage.add(lists.pool, this.rows, (step) => steps.rule(step));
    this.rows.fill(0);
  }
}
