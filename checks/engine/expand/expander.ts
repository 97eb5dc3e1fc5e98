/**
 * Expands stored rows in order, and stores their successors batch by batch. Repacks all rows when a
 * column outgrows its bits, and stops at limits.
 */
import type { Batch } from "../store/batch.ts";
import { Columns } from "../states/columns.ts";
import { hashRow } from "../../base/memory/hash.ts";
import { packInto } from "../store/layout.ts";
import type { Observer } from "../memos/observer.ts";
import type { RowStepper } from "./row-stepper.ts";
import { Store } from "../store/store.ts";
import type { Tables } from "../states/tables.ts";
import { Walker } from "./walker.ts";

/** Rows between two checks of the clock, even if nothing was stored or derived in them. */
const ROWS_APART = 1 << 12;

/** The scenario's bounds. `outside` lists the rows that violate them, ascending. */
export interface RowBounds {
  readonly outside: readonly number[];
  /** Called when the rows from `first` to the end of the store are new, to update `outside`. */
  found(store: Store, first: number): void;
}

/** Tells the expander when to stop, and when to yield. */
export interface Pacing {
  /** Whether to stop now. Asked inside a row too, since one row may have very many successors. */
  readonly interrupted: () => boolean;
  /** Whether to pause at the end of the row. */
  readonly sliceOver: () => boolean;
}

/** Why `expand` stopped early; null if it did not, or only paused. */
export type Stop = "limit" | "interrupted" | null;

export class Expander {
  readonly store: Store;
  /** The most rows to store. */
  limit = Infinity;
  /**
   * Whether to keep expanding and judging rows when the limit keeps their successors from being
   * stored.
   */
  continuesAtLimit = false;
  /** Whether the limit kept a row from being stored. */
  refused = false;

  readonly #columns: Columns;
  readonly #symmetry: Tables["symmetry"];
  readonly #observers: readonly Observer[];
  readonly #bounds: RowBounds;
  readonly #pacing: Pacing;
  readonly #walker: Walker;
  readonly #batch: Batch;
  readonly #stepper: RowStepper;
  /** The row that is being expanded. */
  #row = 0;
  #stop: Stop = null;
  readonly #pace = {
    quiescent: (row: number): void => {
      for (const observer of this.#observers) observer.quiescent?.(this.store, row);
    },
    flush: (row: number): boolean => this.#flush(row),
    isInterrupted: (): boolean => this.#isInterrupted(),
    shouldPause: false,
  };

  constructor(tables: Tables, bounds: RowBounds, observers: readonly Observer[], pacing: Pacing) {
    this.#observers = observers;
    this.#bounds = bounds;
    this.#pacing = pacing;
    this.#columns = new Columns(tables);
    this.#symmetry = tables.symmetry;
    this.store = new Store(this.#columns.firstLayout());
    this.#walker = new Walker(tables, this.store, this.#pace);
    this.#batch = this.#walker.batch;
    this.#batch.isFiltering = observers.every(({ stepping }) => !stepping);
    this.#stepper = this.#walker.stepper;
    tables.lists.pool.onForget = () => this.addToCoverage();
  }

  /** Transitions generated from expanded rows. */
  get generated(): number {
    return this.#batch.generated;
  }

  /** Stores an initial state, which has no parent. */
  addInitial(columns: readonly number[]): void {
    this.widen();
    const { layout } = this.store;
    const batch = this.#batch;
    const { items } = batch;
    packInto(items, columns, layout);
    items[layout.words] = hashRow(items, 0, layout.words);
    items[layout.words + 1] = -1;
    batch.pending = 1;
    this.#flush(0);
  }

  /**
   * Expands the rows `from..to - 1`. Returns the first row that is not expanded, and why it
   * stopped. The batch is stored when it is full, and at the latest when `to` is reached, but never
   * because time has passed: so counts at a limit depend on the model alone.
   */
  expand(from: number, to: number): { row: number; stop: Stop } {
    this.#row = from;
    this.#stop = null;
    this.#pace.shouldPause = false;
    this.#stepper.reserve();
    while (this.#row < to && this.#stop === null && !this.#pace.shouldPause) {
      const stretch = Math.min(to, (this.#row | (ROWS_APART - 1)) + 1);
      const row = this.#walker.rows(this.#row, stretch);
      if (this.#stop !== "limit") this.#row = row;
      if (this.#stepper.hasOverflowed && this.#stop === null) this.#retreat();
      else if (this.#row < to) this.#isInterrupted();
    }
    // Transitions of the abandoned row count as generated, but its rules are not covered.
    if (this.#stop === "interrupted" && this.#stepper.hasAbandonedRow)
      this.#stepper.retract(this.#row);
    if (this.#row >= to || this.#stop !== null) this.#flush(this.#row);
    return { row: this.#row, stop: this.#stop };
  }

  /** Stores the pending batch when a search ends between two rows. */
  finish(): void {
    this.#flush(this.#row);
  }

  /** Adds the counts since the last call to the coverage. */
  addToCoverage(): void {
    this.#walker.counts.addToCoverage();
  }

  /**
   * Handles a column that overflows inside a row: drops the row's successors, from the filter too,
   * stores those of earlier rows, and repacks. The row is then expanded again.
   */
  #retreat(): void {
    this.#batch.retreat();
    this.widen();
  }

  /**
   * Stores the pending batch. False if the search has to stop.
   * @param walked all rows below it are finished.
   */
  #flush(walked: number): boolean {
    const first = this.store.size;
    for (const observer of this.#observers) observer.stepping?.(this.store, this.#batch);
    this.#symmetry?.canonicalise(this.#batch, this.store.layout);
    const { pending } = this.#batch;
    const done = this.store.insert(this.#batch, this.limit);
    this.#bounds.found(this.store, first);
    for (const observer of this.#observers)
      observer.found?.(this.store, first, this.#bounds.outside);
    if (done < pending) this.#refuse(done, walked);
    this.#batch.clear();
    return !this.#isInterrupted();
  }

  /**
   * Ends the search at the row whose successor exceeds the limit, and reverts the counts of that
   * row and all later ones.
   */
  #refuse(place: number, walked: number): void {
    this.refused = true;
    if (this.continuesAtLimit) return;
    this.#stop = "limit";
    this.#row = this.#batch.origin(place);
    this.#batch.endBefore(place);
    for (let row = this.#row; row < walked; row++) this.#stepper.uncount(row);
    for (const observer of this.#observers) observer.retracted?.(this.#row);
  }

  /** Checks limits and clock. Called inside a row too, since deriving a list may take long. */
  #isInterrupted(): boolean {
    if (this.#pacing.interrupted()) this.#stop ??= "interrupted";
    this.#pace.shouldPause = this.#pacing.sliceOver();
    return this.#stop !== null;
  }

  /**
   * Repacks all rows with more bits for the columns that overflow. Stores the pending batch first.
   */
  widen(): void {
    this.#symmetry?.closeAll();
    if (!this.#walker.needsWiderRows) return;
    if (this.#batch.pending > 0) this.#flush(this.#row);
    this.store.repack(this.#columns.widerLayout(this.store.layout));
    this.#walker.adopt();
  }
}
