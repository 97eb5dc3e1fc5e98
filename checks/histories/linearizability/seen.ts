/**
 * Remembers from where the search has looked, and skips a place from where it could do no more:
 * there the same has taken effect, and all operations without an answer that were used elsewhere.
 */
import { ByteTable, grown } from "../../base/memory/byte-table.ts";

export class Seen {
  readonly #keys = new ByteTable();
  readonly #width: number;
  /** A row for each entry: the number used of each kind. */
  #used = new Uint8Array(1 << 10);
  /** By key: its last entry + 1; by entry: the one before it + 1. */
  #last = new Int32Array(1 << 8);
  #before = new Int32Array(1 << 8);
  #size = 0;

  /** @param width the kinds of operations without an answer. */
  constructor(width: number) {
    this.#width = width;
  }

  get bytes(): number {
    const lists = this.#used.length + 4 * (this.#last.length + this.#before.length);
    return this.#keys.bytes + lists;
  }

  /** Whether a place can be skipped; otherwise it is remembered. */
  skips(key: Uint8Array, used: Int32Array): boolean {
    const known = this.#keys.size;
    const id = this.#keys.intern(key);
    if (this.#width === 0) return id < known;
    if (id >= this.#last.length) this.#last = grown(this.#last, id + 1);
    for (let entry = this.#last[id]!; entry !== 0; entry = this.#before[entry - 1]!)
      if (this.#usedNoMore(entry - 1, used)) return true;
    this.#append(id, used);
    return false;
  }

  #usedNoMore(entry: number, used: Int32Array): boolean {
    const row = entry * this.#width;
    for (let kind = 0; kind < this.#width; kind++)
      if (this.#used[row + kind]! > used[kind]!) return false;
    return true;
  }

  #append(id: number, used: Int32Array): void {
    const row = this.#size * this.#width;
    if (row + this.#width > this.#used.length) this.#used = grown(this.#used, row + this.#width);
    if (this.#size >= this.#before.length) this.#before = grown(this.#before, this.#size + 1);
    this.#used.set(used, row);
    this.#before[this.#size] = this.#last[id]!;
    this.#last[id] = ++this.#size;
  }
}
