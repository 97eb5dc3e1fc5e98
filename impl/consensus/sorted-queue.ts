import { NONE } from "../core.ts";

/**
 * Items that wait for a counter, such as the commit index, to reach their key. An operation takes
 * amortized constant time if keys are added in ascending order, as nearly all are.
 */
export class SortedQueue<Item> {
  readonly #keys: number[] = [];
  readonly #items: Item[] = [];
  #head = 0;

  get size(): number {
    return this.#keys.length - this.#head;
  }

  add(key: number, item: Item): void {
    let at = this.#keys.length;
    for (; at > this.#head && this.#keys[at - 1]! > key; at--) {
      this.#keys[at] = this.#keys[at - 1]!;
      this.#items[at] = this.#items[at - 1]!;
    }
    this.#keys[at] = key;
    this.#items[at] = item;
  }

  /** Removes and returns the items whose key is at most this one, in the order of their keys. */
  takeUpTo(key: number): readonly Item[] {
    const start = this.#head;
    while (this.size > 0 && this.#keys[this.#head]! <= key) this.#head++;
    if (this.#head === start) return NONE;
    const items = this.#items.slice(start, this.#head);
    if (this.#head >= this.size) {
      this.#keys.splice(0, this.#head);
      this.#items.splice(0, this.#head);
      this.#head = 0;
    }
    return items;
  }
}
