/**
 * Applies the reductions that replace a successor before it is stored or looked up: urgent steps,
 * then symmetry. Both may intern ids that do not fit the packed states, so they work on unpacked
 * vectors, and the caller can change the bit layout between `rewrite` and `pack`.
 */
import { hashRow } from "../../base/memory/hash.ts";
import { BATCH } from "../store/batch.ts";
import { packInto, unpackInto, type Layout } from "../store/layout.ts";
import type { Arrivals, Store } from "../store/store.ts";
import type { Tables } from "../states/tables.ts";

export class Rewriter {
  readonly #tables: Tables;
  readonly #store: Store;
  /** The successors of the latest batch, their parents' indices, and which of them changed. */
  readonly #vectors: Int32Array[] = [];
  readonly #rows = new Int32Array(BATCH);
  readonly #hasChanged = new Uint8Array(BATCH);
  readonly #parent: Int32Array;
  /** The bit layout from which the latest batch was unpacked. */
  #layout: Layout;

  constructor(tables: Tables, store: Store) {
    this.#tables = tables;
    this.#store = store;
    this.#layout = store.layout;
    this.#parent = new Int32Array(store.layout.word.length);
  }

  /** Computes the replacements. The batch is not changed, so it stays valid if this throws. */
  rewrite({ items, pending }: Arrivals): void {
    // phase: symmetry
    const { urgent, symmetry } = this.#tables;
    const { layout, rows } = this.#store;
    const { words } = layout;
    const parent = this.#parent;
    this.#layout = layout;
    while (this.#vectors.length < pending) this.#vectors.push(new Int32Array(parent.length));
    for (let at = 0; at < pending; at++) {
      const columns = this.#vectors[at]!;
      const row = items[at * (words + 2) + words + 1]!;
      unpackInto(columns, items, at * (words + 2), layout);
      let hasChanged = false;
      if (urgent !== null && row >= 0) {
        if (at === 0 || row !== this.#rows[at - 1]) unpackInto(parent, rows, row * words, layout);
        hasChanged = urgent.settle(columns, parent, row);
      }
      if (symmetry !== null && symmetry.canonicalise(columns)) hasChanged = true;
      this.#rows[at] = row;
      this.#hasChanged[at] = hasChanged ? 1 : 0;
    }
  }

  /** Writes the replacements to the batch, in the store's current bit layout. */
  pack({ items, pending }: Arrivals): void {
    // phase: symmetry
    const { layout } = this.#store;
    const { words } = layout;
    for (let at = 0; at < pending; at++) {
      if (this.#hasChanged[at] === 0 && layout === this.#layout) continue;
      const base = at * (words + 2);
      packInto(items, this.#vectors[at]!, layout, base);
      items[base + words] = hashRow(items, base, words);
      items[base + words + 1] = this.#rows[at]!;
    }
  }
}
