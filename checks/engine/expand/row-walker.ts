/**
 * A successor generator with its buffers and counters. The search has one, and so does the code
 * that recomputes edges of the state graph; they share the memo tables and the stored states.
 */
import { Batch } from "../store/batch.ts";
import { Columns } from "../states/columns.ts";
import type { Layout } from "../store/layout.ts";
import type { ListPool } from "../store/list-pool.ts";
import { Rewriter } from "./rewriter.ts";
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
  /** Null if successors are stored as they are generated. */
  readonly rewriter: Rewriter | null;
  readonly #columns: Columns;
  readonly #pool: ListPool;
  /** What the inner loop read when it began, and keeps in local variables. */
  #cached: readonly object[] = [];
  readonly #store: Store;
  readonly #two: Walk;
  readonly #any: Walk;
  readonly #hasForgeryLists: boolean;
  #layout: Layout | null = null;

  constructor(tables: Tables, store: Store, pace: Pace) {
    const { batch } = this;
    this.#columns = new Columns(tables);
    this.#store = store;
    this.#pool = tables.lists.pool;
    const isRewritten = tables.urgent !== null || tables.symmetry !== null;
    this.rewriter = isRewritten ? new Rewriter(tables, store) : null;
    this.#hasForgeryLists = tables.lists.hasForgeryLists;
    this.counts = new RowCounts(tables);
    this.stepper = new RowStepper(tables, this.#columns, { store, batch, counts: this.counts });
    const sources: WalkSources = {
      lists: tables.lists,
      gates: tables.environment.passes,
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
    this.counts.reserve();
    this.#cached = this.#cacheable();
    return walk.rows(from, to);
  }

  /**
   * Whether the inner loop can continue after a flush. If the flush has repacked the states or
   * moved the transition lists, the loop must abandon its state, which is then expanded again.
   */
  canResume(): boolean {
    if (this.rewriter === null) return true;
    this.counts.reserve();
    return this.#cacheable().every((now, at) => now === this.#cached[at]);
  }

  #cacheable(): readonly object[] {
    return [this.#store.layout, this.#pool.starts, this.#pool.words];
  }

  /** Whether a component of the packed states has too few bits for the ids interned so far. */
  get needsWiderRows(): boolean {
    return this.#columns.overflow(this.#store.layout);
  }

  /** Switches to the current bit layout of packed states. Buffered successors are erased. */
  adopt(): void {
    if (this.#layout === this.#store.layout) return;
    this.#layout = this.#store.layout;
    this.batch.adopt(this.#layout);
    this.stepper.hasOverflowed = false;
  }
}
