/** Memo of sends: (message, receiver's state and inbox) -> receiver's next state and inbox. */
import { SparseTable } from "../../base/memory/sparse-table.ts";
import type { CellTable } from "./cells.ts";
import type { MemoSources } from "./sources.ts";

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
  readonly #sources: MemoSources;

  constructor(sources: MemoSources) {
    this.#sources = sources;
  }

  /** Returns the id of the receiver's state and inbox after a message is sent to it. */
  send(envelope: number, cell: number): number {
    const known = this.#table.get(envelope, cell);
    return known >= 0 ? known : this.#memoise(envelope, cell);
  }

  /** Other threads cannot read the cache, so from now on the table takes the sends to all cells. */
  share(): Int32Array {
    this.#tableCells = Infinity;
    return this.#table.share();
  }

  #memoise(envelope: number, cell: number): number {
    const { instance, envelopes } = this.#sources;
    const cells = this.#sources.cells[envelopes.receiver(envelope)]!;
    // Skip the memo in synchronous rounds: with many short-lived messages it would be too sparse.
    if (instance.inRounds) return cells.send(cell, envelope);
    if (cell >= this.#tableCells || this.#table.size > TABLE_WORDS)
      return this.#cachedSend(cells, envelope, cell);
    const next = cells.send(cell, envelope);
    this.#table.set(envelope, cell, next);
    return next;
  }

  #cachedSend(cells: CellTable, envelope: number, cell: number): number {
    const cache = (this.#cache ??= new Int32Array(3 << CACHE_BITS));
    const hash = Math.imul(Math.imul(cell, 0x9e3779b1) ^ envelope, 0x85ebca77);
    const at = 3 * (hash >>> (32 - CACHE_BITS));
    if (cache[at] === envelope + 1 && cache[at + 1] === cell) return cache[at + 2]!;
    const next = cells.send(cell, envelope);
    cache[at] = envelope + 1;
    cache[at + 1] = cell;
    cache[at + 2] = next;
    return next;
  }
}
