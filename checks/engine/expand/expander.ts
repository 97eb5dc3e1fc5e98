/**
 * Expands stored states in BFS order, and inserts their successors in batches. Repacks all states
 * when a state component outgrows its bit width, and stops at limits.
 */
import { ChunkSupply, type ChunkTuning } from "../chunks/chunk-supply.ts";
import type { StateConstraint } from "../evaluation/state-constraint.ts";
import type { Observer } from "../memos/observer.ts";
import { Columns, type SplitTuning } from "../states/columns.ts";
import type { Tables } from "../states/tables.ts";
import { BATCH, type Batch } from "../store/batch.ts";
import { packInto, type Layout } from "../store/layout.ts";
import { Store } from "../store/store.ts";
import { Lookahead } from "./lookahead.ts";
import type { RowCounts } from "./row-counts.ts";
import type { RowStepper } from "./row-stepper.ts";
import { RowWalker } from "./row-walker.ts";

/** The maximum number of states expanded between two clock checks. */
const STATES_PER_POLL = 1 << 10;

/** Callbacks that decide when state expansion stops, and when it yields to the event loop. */
export interface Pacing {
  /** Whether to stop now. Also polled within a state, which may have very many successors. */
  readonly interrupted: () => boolean;
  /** Whether the time slice is over, so that expansion pauses after the current state. */
  readonly sliceOver: () => boolean;
}

/** Why `expand` stopped early; null if it did not, or only paused. */
export type ExpansionStop = "limit" | "interrupted" | null;

export class Expander {
  readonly store: Store;
  readonly stepper: RowStepper;
  readonly counts: RowCounts;
  /** The maximum number of states to store. */
  limit = Infinity;
  /** Whether to keep expanding and checking stored states once the state limit admits no more. */
  continuesAtLimit = false;
  /** Whether the state limit has rejected a new state. */
  refused = false;
  readonly supply: ChunkSupply;
  readonly lookahead: Lookahead;

  readonly #columns: Columns;
  readonly #observers: readonly Observer[];
  readonly #bounds: StateConstraint;
  readonly #pacing: Pacing;
  readonly #walker: RowWalker;
  readonly #batch: Batch;
  /** The index of the state that is being expanded. */
  #row = 0;
  #stop: ExpansionStop = null;
  /** Set if storing a batch repacked the states, so the current state must be expanded again. */
  #mustRetry = false;
  readonly #pace = {
    quiescent: (row: number): void => {
      for (const observer of this.#observers) observer.quiescent?.(this.store, row);
    },
    flush: (row: number): boolean => {
      if (!this.#flush(row)) return false;
      if (this.#isNearLimit) this.#pace.shouldPause = true;
      this.#mustRetry = !this.#walker.canResume();
      return !this.#mustRetry;
    },
    pollLimits: (): boolean => this.#pollLimits(),
    shouldPause: false,
  };

  constructor(
    tables: Tables,
    bounds: StateConstraint,
    observers: readonly Observer[],
    pacing: Pacing,
    chunkTuning: ChunkTuning,
  ) {
    this.#observers = observers;
    this.#bounds = bounds;
    this.#pacing = pacing;

    this.#columns = new Columns(tables);
    this.store = new Store(this.#columns.firstLayout());
    this.store.splitter = tables.channels;
    this.#walker = new RowWalker(tables, this.store, this.#pace);
    this.#batch = this.#walker.batch;
    this.#batch.dropsLoops = true;
    this.stepper = this.#walker.stepper;
    this.counts = this.#walker.counts;

    this.supply = new ChunkSupply({ tables, store: this.store, observers }, chunkTuning, () => {
      this.stepper.reserve();
      this.counts.reserve();
      return this.#walker.needsWiderRows ? null : this.counts.rows;
    });
    this.lookahead = new Lookahead(this.supply, this.stepper, bounds.outside);
    tables.lists.pool.onEvict = () => this.addToCoverage();
  }

  /** The number of transitions generated from expanded states. */
  get generated(): number {
    return this.#batch.generated;
  }

  /** Prepares the empty store for the states of a checkpoint. */
  restore(layout: Layout, generated: number): void {
    this.store.repack(layout);
    this.#walker.adopt();
    this.#batch.generated = generated;
  }

  /** Stores the initial states, which have no parent. */
  addInitial(starts: Iterable<{ readonly columns: readonly number[] }>): void {
    const batch = this.#batch;
    this.widen();
    for (const { columns } of starts) {
      packInto(batch.items, columns, this.store.layout, batch.nextOffset);
      batch.add(-1, 0);
      if (batch.pending === BATCH) this.#flush(0);
      this.widen();
    }
    if (batch.pending > 0) this.#flush(0);
  }

  /**
   * Expands the states `from..to - 1`. Returns the first unexpanded state, and the reason for
   * stopping.
   */
  expand(from: number, to: number): { row: number; stop: ExpansionStop } {
    this.#row = from;
    this.#stop = null;
    this.#pace.shouldPause = false;
    this.stepper.reserve();

    while (this.#row < to && this.#stop === null && !this.#pace.shouldPause) {
      if (!this.#isNearLimit) this.#advance(to);
      else if (this.#batch.pending > 0) this.#flush(this.#row);
      else this.#advance(this.#row + 1);
    }

    // If the interrupt came in the middle of a state, remove that state from the statistics of
    // which rules fired. Its transitions so far still count in `generated`.
    if (this.#stop === "interrupted" && this.stepper.hasAbandonedRow)
      this.stepper.retract(this.#row);
    if (this.#row >= to || this.#stop !== null) this.#flush(this.#row);
    return { row: this.#row, stop: this.#stop };
  }

  /** Makes the running call of `expand` return once its current state is expanded. */
  pauseAfterState(): void {
    this.#pace.shouldPause = true;
  }

  /**
   * Expands some of the next states below index `to`. Uses their precomputed successors if there
   * are any, and otherwise generates the successors here, which may run the model's rules.
   */
  #advance(to: number): void {
    const from = this.#row;
    const slowEnd = this.lookahead.slowRangeEnd(from);
    const row =
      slowEnd > from
        ? this.#walker.rows(from, Math.min(to, slowEnd))
        : this.lookahead.take(from, to, this.#batch, this.#pace);
    if (this.#stop !== "limit") this.#row = row;

    if (slowEnd === from && (row === from || this.#batch.pending === BATCH)) this.#flush(row);
    else if ((this.stepper.hasOverflowed || this.#mustRetry) && this.#stop === null) this.#retry();
    else if (row % STATES_PER_POLL === 0) this.#pollLimits();
  }

  /**
   * Whether the next batch could exceed the state limit. Each state then gets a batch to itself, so
   * that no rule runs beyond the limit, and the result does not depend on where batches end.
   */
  get #isNearLimit(): boolean {
    return this.store.size + BATCH > this.limit && !this.continuesAtLimit;
  }

  /** Flushes the pending batch of successors when the search ends between two states. */
  finish(): void {
    this.#flush(this.#row);
  }

  /** Adds the action counts since the last call to the coverage statistics. */
  addToCoverage(): void {
    this.lookahead.recall();
    this.counts.addToCoverage();
  }

  /**
   * Prepares to expand the current state again after an aborted attempt, by discarding the
   * successors from that attempt. If an id no longer fits its bit field in a packed state, `widen`
   * then stores the other pending successors, and repacks all states with wider fields.
   */
  #retry(): void {
    this.#mustRetry = false;
    this.#batch.rollBackRow();
    this.widen();
  }

  /**
   * Inserts the pending batch into the store. Returns false if the search has to stop.
   * @param walked all states below this index are fully expanded.
   */
  #flush(walked: number): boolean {
    const first = this.store.size;
    for (const observer of this.#observers)
      observer.stepping?.(this.store, this.#batch.unchecked());

    const { rewriter } = this.#walker;
    if (rewriter !== null) {
      rewriter.rewrite(this.#batch);
      this.#repack();
      rewriter.pack(this.#batch);
    }

    const { pending } = this.#batch;
    const done = this.store.insert(this.#batch, this.limit);
    // The callbacks that inspect the new states may throw at a time or memory limit. The batch is
    // already stored, so it must be cleared even then.
    try {
      this.#bounds.found(this.store, first);
      for (const observer of this.#observers)
        observer.found?.(this.store, first, this.#bounds.outside);
      if (done < pending) this.#stopAtStateLimit(done, walked);
    } finally {
      this.#batch.clear();
    }
    return !this.#pollLimits();
  }

  /**
   * Handles a successor that was rejected because the maximum number of states is stored. Unless
   * `continuesAtLimit` is set, the search ends, and the successor's parent counts as unexpanded in
   * the statistics.
   * @param place the successor's index in the batch.
   */
  #stopAtStateLimit(place: number, walked: number): void {
    this.refused = true;
    if (this.continuesAtLimit) return;

    this.#stop = "limit";
    this.#row = this.#batch.parentOf(place);
    this.#batch.rollBackRow();
    if (this.#row >= 0 && this.#row < walked) this.stepper.uncount(this.#row);
    for (const observer of this.#observers) observer.retracted?.(this.#row);
  }

  /**
   * Polls the limits and the clock, and returns whether expansion must stop. It is also called in
   * the middle of a state, since running rules may be slow.
   */
  #pollLimits(): boolean {
    if (this.#pacing.interrupted()) this.#stop ??= "interrupted";
    this.#pace.shouldPause ||= this.#pacing.sliceOver();
    return this.#stop !== null;
  }

  /** Stores pending successors, then repacks all states with more bits for fields that overflow. */
  widen(): void {
    if (!this.#walker.needsWiderRows) return;
    if (this.#batch.pending > 0) this.#flush(this.#row);
    this.#repack();
  }

  /**
   * A packed state starts with one id per node, which covers both local state and inbox. Once there
   * are too many such combinations, this switches all states to a faster layout, with a separate id
   * for the messages from each sender. Call it only between two BFS levels.
   */
  splitIfDue(tuning: SplitTuning): void {
    const layout = this.#columns.splitLayout(this.store.layout, this.store.size, tuning);
    if (layout !== null) this.#adopt(layout);
  }

  #repack(): void {
    if (this.#walker.needsWiderRows) this.#adopt(this.#columns.widerLayout(this.store.layout));
  }

  #adopt(layout: Layout): void {
    this.lookahead.recall();
    this.store.repack(layout);
    this.#walker.adopt();
  }
}
