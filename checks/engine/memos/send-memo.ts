/** Memo of sends: (message, id of the receiver's cell or of the channel) -> next id. */
import { SparseTable } from "../../base/memory/sparse-table.ts";
import type { Sharing } from "../../base/memory/sharing.ts";

/** A node with more cells than this uses most of them only once, so that a cache serves as well. */
const TABLE_CELLS = 2 ** 17;
/** The size in words up to which the table of sends grows. */
const TABLE_WORDS = 2 ** 25 - 2 ** 22;
const CACHE_BITS = 18;

export class SendMemo {
  /** By message and receiver's cell: the next cell. */
  readonly #table = new SparseTable();
  #tableCells = TABLE_CELLS;
  /**
   * Direct-mapped cache for sends that do not fit the table. Each entry holds
   * message id + 1, then the receiver's (state, inbox) id before and after.
   */
  #cache: Int32Array | null = null;
  readonly #derive: (envelope: number, cell: number) => number;
  readonly #isKept: boolean;

  /** @param isKept false if there are so many short-lived messages that a table would be too sparse. */
  constructor(derive: (envelope: number, cell: number) => number, isKept = true) {
    this.#derive = derive;
    this.#isKept = isKept;
  }

  /** Returns the id of the receiver's state and inbox after a message is sent to it. */
  send(envelope: number, cell: number): number {
    const known = this.#table.get(envelope, cell);
    return known >= 0 ? known : this.#memoise(envelope, cell);
  }

  /** Chunks are expanded without the cache, so from now on the table takes the sends to all cells. */
  share(sharing: Sharing): Int32Array {
    this.#tableCells = Infinity;
    return this.#table.share(sharing);
  }

  #memoise(envelope: number, cell: number): number {
    if (!this.#isKept) return this.#derive(envelope, cell);
    if (cell >= this.#tableCells || this.#table.size > TABLE_WORDS)
      return this.#cachedSend(envelope, cell);
    const next = this.#derive(envelope, cell);
    this.#table.set(envelope, cell, next);
    return next;
  }

  #cachedSend(envelope: number, cell: number): number {
    const cache = (this.#cache ??= new Int32Array(3 << CACHE_BITS));
    const hash = Math.imul(Math.imul(cell, 0x9e3779b1) ^ envelope, 0x85ebca77);
    const at = 3 * (hash >>> (32 - CACHE_BITS));
    if (cache[at] === envelope + 1 && cache[at + 1] === cell) return cache[at + 2]!;
    const next = this.#derive(envelope, cell);
    cache[at] = envelope + 1;
    cache[at + 1] = cell;
    cache[at + 2] = next;
    return next;
  }
}
