/**
 * The arena of all transition lists, with an index by cell. Its size is bounded, since a node that
 * talks to all others may have as many cells as there are states. Walkers may share it: a complete
 * list is read-only.
 */
import { grown } from "../../base/memory/byte-table.ts";

/**
 * Words after which all lists are cleared, to be derived again on demand. Where lists are often
 * reused the limit doubles, up to `MAX_WORDS`. It is checked between rows, so that no list moves
 * while a row that uses it is expanded.
 */
const MIN_WORDS = 2 ** 22;
const MAX_WORDS = 2 ** 25;
/** Expanded rows per derived list from which lists count as reused. */
const USED_AGAIN = 2;
const FIRST_CELLS = 2 ** 6;

export class ListPool {
  words = new Int32Array(2 ** 10);
  /** Index by `firsts[node] + cell`: the offset of the cell's list in `words`, or -1. */
  starts: Int32Array;
  readonly firsts: Int32Array;
  /** Words in use, and words in use by complete lists. */
  top = 0;
  complete = 0;
  /** Counters given to lists and gates. */
  counters = 0;
  #completeCounters = 0;
  /** Words in use above which `makeRoom` is due. */
  softLimit = MIN_WORDS;
  /** Called before all lists are cleared, while their counters can still be read. */
  onForget: () => void = () => {};
  /** For each node, the number of cells that `starts` has room for. */
  readonly #cells: number[];
  /** Lists derived since `makeRoom` last ran, and the row at which it did. */
  #derived = 0;
  #since = 0;

  constructor(nodes: number) {
    this.#cells = Array.from({ length: nodes }, () => FIRST_CELLS);
    this.firsts = Int32Array.from({ length: nodes }, (_, node) => node * FIRST_CELLS);
    this.starts = new Int32Array(nodes * FIRST_CELLS).fill(-1);
  }

  /** Makes room in the index for `cells` cells of a node. */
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
   * Begins a list with a header of `words` words, and returns its offset. Overwrites a list that an
   * error left incomplete.
   */
  begin(words: number): number {
    this.#derived++;
    this.top = this.complete;
    this.counters = this.#completeCounters;
    return this.take(words);
  }

  /** Marks the list as complete, and adds it to the index. */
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

  /** Allocates a counter. */
  counter(): number {
    return this.counters++;
  }

  /**
   * Raises the limit if lists are reused enough, and otherwise clears them all. Call it between
   * rows.
   */
  makeRoom(row: number): void {
    const areUsed = row - this.#since >= USED_AGAIN * this.#derived;
    if (areUsed && this.softLimit < MAX_WORDS) this.softLimit *= 2;
    else {
      this.onForget();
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
