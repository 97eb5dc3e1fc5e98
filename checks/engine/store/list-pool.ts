/**
 * The arena of memoised transition lists, indexed by cell (a node's state and inbox). Its size is
 * bounded, since a node that talks to all others may have as many cells as there are global states.
 * Complete lists are read-only, so several readers may share them.
 */
import { grown } from "../../base/memory/byte-table.ts";

/**
 * The arena size in words at which all transition lists are evicted, to be recomputed on demand. If
 * lists are reused often, the limit doubles instead, up to `MAX_WORDS`. It is checked between
 * states, so that no list moves while in use.
 */
const MIN_WORDS = 2 ** 22;
const MAX_WORDS = 2 ** 25;
/** The reuse threshold: expanded states per derived list at which the arena grows, not evicts. */
const USED_AGAIN = 2;
const FIRST_CELLS = 2 ** 6;

export class ListPool {
  words = new Int32Array(2 ** 10);
  /**
   * The offset in `words` of each cell's transition list, or -1; indexed by `firsts[node] + cell`.
   */
  starts: Int32Array;
  readonly firsts: Int32Array;
  /** The number of arena words in use: in total, and by complete lists. */
  top = 0;
  complete = 0;
  /** The number of coverage counters allocated to transition lists and gates (guards). */
  counters = 0;
  #completeCounters = 0;
  /** The arena size in words above which `growOrEvict` must be called. */
  softLimit = MIN_WORDS;
  /** Called before all transition lists are evicted, while their coverage counters are valid. */
  onEvict: () => void = () => {};
  /** The capacity of the list index for each node, in cell (state and inbox) ids. */
  readonly #cells: number[];
  /** The number of lists derived since the last `growOrEvict`, and the state index at that time. */
  #derived = 0;
  #since = 0;

  constructor(nodes: number) {
    this.#cells = Array.from({ length: nodes }, () => FIRST_CELLS);
    this.firsts = Int32Array.from({ length: nodes }, (_, node) => node * FIRST_CELLS);
    this.starts = new Int32Array(nodes * FIRST_CELLS).fill(-1);
  }

  /** Grows the list index to hold at least `cells` entries for a node. */
  reserve(node: number, cells: number): void {
    const before = this.#cells[node]!;
    if (cells <= before) return;
    this.#cells[node] = Math.max(cells, 2 * before);
    const longer = new Int32Array(this.#cells.reduce((sum, some) => sum + some, 0)).fill(-1);
    let first = 0;
    for (const [at, some] of this.#cells.entries()) {
      const from = this.firsts[at]!;
      longer.set(this.starts.subarray(from, from + (at === node ? before : some)), first);
      this.firsts[at] = first;
      first += some;
    }
    this.starts = longer;
  }

  /**
   * Begins a transition list with a header of `words` words, and returns its offset. Overwrites a
   * list that an error left incomplete.
   */
  begin(words: number): number {
    this.#derived++;
    this.top = this.complete;
    this.counters = this.#completeCounters;
    return this.take(words);
  }

  /** Marks the current transition list as complete, and adds it to the index. */
  end(node: number, cell: number, start: number): void {
    this.complete = this.top;
    this.#completeCounters = this.counters;
    this.starts[this.firsts[node]! + cell] = start;
  }

  /** Allocates words for the current list, and returns their offset. */
  take(words: number): number {
    const at = this.top;
    this.top += words;
    if (this.top > this.words.length) this.words = grown(this.words, this.top);
    return at;
  }

  /** Allocates a coverage counter, and returns its index. */
  counter(): number {
    return this.counters++;
  }

  /**
   * Doubles the arena's size limit if transition lists are reused enough; otherwise evicts them
   * all. Call it only between the expansions of two states.
   */
  growOrEvict(row: number): void {
    const areUsed = row - this.#since >= USED_AGAIN * this.#derived;
    if (areUsed && this.softLimit < MAX_WORDS) this.softLimit *= 2;
    else {
      this.onEvict();
      this.top = 0;
      this.complete = 0;
      this.counters = 0;
      this.#completeCounters = 0;
      this.starts.fill(-1);
    }
    this.#since = row;
    this.#derived = 0;
  }
}
