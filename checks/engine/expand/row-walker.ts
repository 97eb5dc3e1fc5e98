/**
 * A successor generator with its buffers and counters. The search has one, and so does the code
 * that recomputes edges of the state graph; they share the memo tables and the stored states.
 */
import { Batch } from "../store/batch.ts";
import { Columns } from "../states/columns.ts";
import type { Layout } from "../store/layout.ts";
import { RowCounts } from "./row-counts.ts";
import { RowStepper } from "./row-stepper.ts";
import type { Store } from "../store/store.ts";
import type { Tables } from "../states/tables.ts";
import { WalkAny } from "./walk-any.ts";
import { WalkTwo } from "./walk-two.ts";
import type { Pace, Walk, WalkSources } from "./walk.ts";

export class RowWalker implements Walk {
  readonly batch = new Batch();
  readonly counts: RowCounts;
  readonly stepper: RowStepper;
  readonly #columns: Columns;
  readonly #store: Store;
  readonly #two: Walk;
  readonly #any: Walk;
  readonly #hasForgeryLists: boolean;
  #layout: Layout | null = null;

  constructor(tables: Tables, store: Store, pace: Pace) {
    const { batch } = this;
    this.#columns = new Columns(tables);
    this.#store = store;
    this.#hasForgeryLists = tables.lists.hasForgeryLists;
    this.counts = new RowCounts(tables);
    this.stepper = new RowStepper(tables, this.#columns, { store, batch, counts: this.counts });
    const sources: WalkSources = {
      lists: tables.lists,
      store,
      batch,
      counts: this.counts,
      stepper: this.stepper,
      pace,
    };
    this.#two = new WalkTwo(sources);
    this.#any = new WalkAny(sources);
    this.adopt();
  }

  rows(from: number, to: number): number {
    const walk = this.#store.layout.words === 2 && !this.#hasForgeryLists ? this.#two : this.#any;
    return walk.rows(from, to);
  }

  /** Whether a component of the packed states has too few bits for the ids interned so far. */
  get needsWiderRows(): boolean {
    return this.#columns.overflow(this.#store.layout);
  }

  /**
   * Switches to the current bit layout of packed states. Call it only with no successors buffered.
   */
  adopt(): void {
    if (this.#layout === this.#store.layout) return;
    this.#layout = this.#store.layout;
    this.batch.adopt(this.#layout);
    this.stepper.hasOverflowed = false;
  }
}
