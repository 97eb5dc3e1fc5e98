/**
 * Buffer of successors that are not in the store yet. They are inserted together, so that the cache
 * misses of their hash slots overlap.
 */
import type { Layout } from "./layout.ts";

/** Capacity of a batch, in rows. */
export const BATCH = 1024;
/** The filter of recent duplicates has 2^12 entries. */
export const FILTER_BITS = 12;

export class Batch {
  /** The pending rows. An item has the words of a row, its hash, and its parent. */
  items = new Int32Array(0);
  /** Recently seen rows, indexed by hash. */
  filter = new Int32Array(0);
  /** The low bits of each pending row's entry: its flags. Only where nothing is filtered. */
  readonly flags = new Uint8Array(BATCH);
  /** `generated` as it was before the row whose successors begin at this index. */
  readonly #counts = new Float64Array(BATCH);
  pending = 0;
  /** Whether recent duplicates are dropped. Off where an observer needs every transition. */
  isFiltering = true;
  #stride = 0;
  /** Transitions generated from expanded rows. */
  generated = 0;
  /** Index of the current row's first successor. */
  #rowBegins = 0;

  /**
   * Clears the batch for another layout. The filter starts with all-ones rows, which cannot occur,
   * since no column ever holds its own mask.
   */
  adopt({ words }: Layout): void {
    this.#stride = words + 2;
    this.items = new Int32Array(BATCH * this.#stride);
    this.filter = new Int32Array(words << FILTER_BITS).fill(-1);
  }

  /** Marks the start of a row's successors. Call it before a row is expanded. */
  begin(): void {
    this.#rowBegins = this.pending;
    this.#counts[this.pending] = this.generated;
  }

  /** Writes back the counters that the inner loop keeps in local variables. */
  save(pending: number, counted: number): void {
    this.pending = pending;
    this.generated += counted;
  }

  /** Drops the successors of the current row, and reverts its count. */
  retreat(): void {
    this.pending = this.#rowBegins;
    this.generated = this.#counts[this.pending]!;
  }

  /** Empties the batch after its rows were stored, also in the middle of a row. */
  clear(): void {
    this.#counts[0] = this.#counts[this.#rowBegins]!;
    this.#rowBegins = 0;
    this.pending = 0;
  }

  /**
   * Reverts the counts of the row that produced the successor at `place`, and of all later rows.
   */
  endBefore(place: number): void {
    let first = place;
    while (first > 0 && this.origin(first - 1) === this.origin(place)) first--;
    this.generated = this.#counts[first]!;
  }

  /** The parent of the pending row at `place`. */
  origin(place: number): number {
    return this.items[place * this.#stride + this.#stride - 1]!;
  }
}
