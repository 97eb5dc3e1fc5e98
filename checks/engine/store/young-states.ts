/**
 * Indexes the latest stored states, which other threads may not have put in the visited set yet. Each
 * hash has a chain from its latest state to older ones, so nothing is ever deleted. The arrays are
 * small enough to stay in the processor's caches.
 */
import { isSamePacked } from "./packed.ts";

/** The most states that the chains hold. */
export const MAX_YOUNG: number = 2 ** 17;
const HEADS = 2 ** 16;

export class YoungStates {
  /** The chains have no state before this one. */
  first: number;
  readonly #heads = new Int32Array(HEADS).fill(-1);
  /** A ring, by state: the next older state of its chain, and its own hash. */
  readonly #links = new Int32Array(2 * MAX_YOUNG);

  constructor(first: number) {
    this.first = first;
  }

  /**
   * Whether no state from `horizon` on equals an item of a batch. It is then added as state `row`,
   * unless that is -1.
   */
  isNew(
    rows: Int32Array,
    row: number,
    horizon: number,
    items: Int32Array,
    item: number,
    words: number,
  ): boolean {
    const links = this.#links;
    const hash = items[item + words]!;
    const latest = this.#heads[hash & (HEADS - 1)]!;
    for (let other = latest; other >= horizon;) {
      const link = 2 * (other & (MAX_YOUNG - 1));
      if (links[link + 1] === hash && isSamePacked(rows, other * words, items, item, words))
        return false;
      other = links[link]!;
    }
    if (row < 0) return true;
    this.#heads[hash & (HEADS - 1)] = row;
    links[2 * (row & (MAX_YOUNG - 1))] = latest;
    links[2 * (row & (MAX_YOUNG - 1)) + 1] = hash;
    return true;
  }
}
