/**
 * Reads the outgoing edges of stored rows, at the speed of the search: the inner loop generates the
 * successors again, and they are looked up in the visited set batch by batch.
 */
import { grown } from "../../base/memory/byte-table.ts";
import type { Store } from "../store/store.ts";
import type { Tables } from "../states/tables.ts";
import { Walker } from "./walker.ts";

/** A slice of an array: the rows to which the actions of one row lead, in their fixed order. */
export interface Edges {
  /** Target rows; -1 for a state that was not stored. */
  readonly to: Int32Array;
  /** The flags of each action, as `entries.ts` lists them. */
  readonly flags: Uint8Array;
  readonly begin: number;
  readonly end: number;
}

/** The most rows to read at once. */
export const AHEAD = 1 << 8;

export class EdgeReader {
  readonly #store: Store;
  readonly #symmetry: Tables["symmetry"];
  readonly #widen: () => void;
  readonly #walker: Walker;
  /**
   * The buffered rows are `#first..#last - 1`. `#begins` has the offset of each one's edges, and
   * their end.
   */
  #first = 0;
  #last = 0;
  readonly #begins = new Int32Array(AHEAD + 1);
  #begun = 0;
  readonly #edges = {
    to: new Int32Array(1 << 12),
    flags: new Uint8Array(1 << 12),
    begin: 0,
    end: 0,
  };
  #size = 0;
  readonly #pace = {
    quiescent: (): void => {},
    flush: (): boolean => this.#lookUp(),
    isInterrupted: (): boolean => false,
    shouldPause: false,
  };

  /** @param widen repacks the store when a column has too few bits. */
  constructor(tables: Tables, store: Store, widen: () => void) {
    this.#store = store;
    this.#symmetry = tables.symmetry;
    this.#widen = widen;
    this.#walker = new Walker(tables, store, this.#pace);
    this.#walker.batch.isFiltering = false;
  }

  /**
   * The edges of a row, valid until the next call.
   * @param endOf returns the end of the range that may be read ahead from a row; at most the row
   * itself if it has no edges.
   */
  of(row: number, endOf: (row: number) => number): Edges {
    if (row < this.#first || row >= this.#last) {
      const isNext = row === this.#last;
      this.#read(row, Math.min(endOf(row), row + (isNext ? AHEAD : 1)));
    }
    this.#edges.begin = this.#begins[row - this.#first]!;
    this.#edges.end = this.#begins[row - this.#first + 1]!;
    return this.#edges;
  }

  /**
   * Reads the rows from `first` to `end`, at most `AHEAD`. Until others are read, `of` has the
   * edges of each of them at hand.
   */
  readAll(first: number, end: number): void {
    if (first < this.#first || end > this.#last) this.#read(first, end);
  }

  #read(first: number, end: number): void {
    const { stepper, batch } = this.#walker;
    do {
      stepper.reserve();
      this.#widen();
      this.#walker.adopt();
      batch.clear();
      [this.#first, this.#last] = [first, first];
      this.#begun = 0;
      this.#size = 0;
      this.#last = this.#walker.rows(first, end);
    } while (stepper.hasOverflowed);
    this.#lookUp();
    this.#begins.fill(this.#size, this.#begun, this.#last - first + 1);
  }

  /** Looks up the batch in the store, and appends the rows to the edges. */
  #lookUp(): boolean {
    const { batch } = this.#walker;
    const { pending } = batch;
    const size = this.#size + pending;
    if (size > this.#edges.to.length) {
      this.#edges.to = grown(this.#edges.to, size);
      this.#edges.flags = grown(this.#edges.flags, size);
    }
    this.#edges.flags.set(batch.flags.subarray(0, pending), this.#size);
    this.#symmetry?.canonicalise(batch, this.#store.layout);
    this.#store.find(batch, this.#edges.to, this.#size);
    for (let at = 0; at < pending; at++) {
      const place = batch.origin(at) - this.#first;
      while (this.#begun <= place) this.#begins[this.#begun++] = this.#size + at;
    }
    this.#size = size;
    batch.clear();
    return true;
  }
}
