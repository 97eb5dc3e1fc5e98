/** Memo of sends: (message, receiver's state and inbox) -> receiver's next state and inbox. */
import type { Instance } from "../../model/instance.ts";
import { grown } from "../../base/memory/byte-table.ts";
import type { CellTable } from "./cells.ts";
import type { EnvelopeTable } from "../../semantics/network/envelopes.ts";

/**
 * The arrays that memoise sends are indexed by the receiver's (state, inbox) id, up to this bound.
 */
const DIRECT_CELLS = 2 ** 17;
/** The maximum total size of the arrays that memoise sends, in words. Other sends use a cache. */
const DIRECT_WORDS = 2 ** 25;
const CACHE_BITS = 18;

interface Sources {
  readonly instance: Instance;
  readonly envelopes: EnvelopeTable;
  readonly cells: readonly CellTable[];
}

export class SendMemo {
  /** Memo of sends, by message and receiver's (state, inbox) id: the next id, or -1 if unknown. */
  readonly #direct: Int32Array[] = [];
  #directWords = 0;
  /**
   * Direct-mapped cache for sends that do not fit the per-message memo arrays. Each entry holds
   * message id + 1, then the receiver's (state, inbox) id before and after.
   */
  #cache: Int32Array | null = null;
  readonly #sources: Sources;

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /** Returns the id of the receiver's state and inbox after a message is sent to it. */
  send(envelope: number, cell: number): number {
    if (envelope < this.#direct.length) {
      const table = this.#direct[envelope]!;
      if (cell < table.length && table[cell]! >= 0) return table[cell]!;
    }
    return this.#memoise(envelope, cell);
  }

  #memoise(envelope: number, cell: number): number {
    const { instance, envelopes } = this.#sources;
    const cells = this.#sources.cells[envelopes.receiver(envelope)]!;
    // Skip the memo in synchronous rounds: with many short-lived messages it would be too sparse.
    if (instance.inRounds) return cells.send(cell, envelope);
    while (this.#direct.length <= envelope) this.#direct.push(new Int32Array(1 << 4).fill(-1));
    if (!this.#hasTable(envelope, cell)) return this.#cachedSend(cells, envelope, cell);
    return (this.#direct[envelope]![cell] = cells.send(cell, envelope));
  }

  /**
   * Whether a message's memo table covers a receiver's state id, growing it if the limits allow.
   */
  #hasTable(envelope: number, cell: number): boolean {
    const table = this.#direct[envelope]!;
    if (cell < table.length) return true;
    const longer = Math.max(2 * table.length, cell + 1);
    if (cell >= DIRECT_CELLS || this.#directWords + longer > DIRECT_WORDS) return false;
    this.#directWords += longer - table.length;
    this.#direct[envelope] = grown(table, longer, -1);
    return true;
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
