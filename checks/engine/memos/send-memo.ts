/** Memo of sends: (envelope, cell of the receiver) -> next cell of the receiver. */
import type { Instance } from "../../model/instance.ts";
import { grown } from "../../base/memory/byte-table.ts";
import type { CellTable } from "./cells.ts";
import type { EnvelopeTable } from "../../semantics/network/envelopes.ts";

/** Only cells with a lower id are in the direct tables. */
const DIRECT_CELLS = 2 ** 17;
/** Maximum size of all direct tables together, in words. Other sends go through a cache. */
const DIRECT_WORDS = 2 ** 25;
const CACHE_BITS = 18;

/** The direct table of an envelope that has none. */
export const NO_TABLE: Int32Array = new Int32Array(0);

interface Sources {
  readonly instance: Instance;
  readonly envelopes: EnvelopeTable;
  readonly cells: readonly CellTable[];
}

export class SendMemo {
  /** Direct tables, by envelope: the receiver's next cell by its cell, or -1 if it is not known. */
  readonly direct: Int32Array[] = [];
  #directWords = 0;
  /** Direct-mapped cache for all other cells, of triples: envelope + 1, cell, next cell. */
  #cache: Int32Array | null = null;
  readonly #sources: Sources;

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /** The receiver's cell after an envelope has been sent to it. */
  send(envelope: number, cell: number): number {
    const { instance, envelopes } = this.#sources;
    const cells = this.#sources.cells[envelopes.receiver(envelope)]!;
    // In rounds there are many envelopes, and each meets few cells: tables would be mostly empty.
    if (instance.inRounds) return cells.send(cell, envelope);
    while (this.direct.length <= envelope) this.direct.push(new Int32Array(1 << 4).fill(-1));
    if (!this.#hasTable(envelope, cell)) return this.#cachedSend(cells, envelope, cell);
    const table = this.direct[envelope]!;
    if (table[cell]! < 0) table[cell] = cells.send(cell, envelope);
    return table[cell]!;
  }

  /** Whether a cell is within the envelope's direct table, which grows if its limits allow. */
  #hasTable(envelope: number, cell: number): boolean {
    const table = this.direct[envelope]!;
    if (cell < table.length) return true;
    const longer = Math.max(2 * table.length, cell + 1);
    if (cell >= DIRECT_CELLS || this.#directWords + longer > DIRECT_WORDS) return false;
    this.#directWords += longer - table.length;
    this.direct[envelope] = grown(table, longer, -1);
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
