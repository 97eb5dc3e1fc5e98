/**
 * Expands chunks in a worker thread, with the inner loop of the main thread. It runs no code of the
 * model, and writes only to the chunk and to its own coverage counters.
 */
import { Counters } from "../expand/counters.ts";
import { WalkAny } from "../expand/walk-any.ts";
import { WalkTwo } from "../expand/walk-two.ts";
import type { Pace, Walk } from "../expand/walk.ts";
import { GateMemo } from "../memos/gate-memo.ts";
import { BATCH, Batch } from "../store/batch.ts";
import { Store } from "../store/store.ts";
import { VisitedSet } from "../store/visited.ts";
import { RowOutcome, type Chunk } from "./board.ts";
import { FILTER_BITS, Prefilter } from "./prefilter.ts";
import { ReadingStepper, ReadingSymmetry } from "./readers.ts";
import type { SharedArrays } from "./snapshot.ts";

/** The batch is flushed only between states, once fewer than this many places are free. */
const MIN_FREE = BATCH / 4;

/**
 * Serves one search from one recall to the next. Its caches of what the main thread has been given
 * rely on two things: chunks are expanded in ascending order, and none is dropped.
 */
export class ChunkExpander implements Pace {
  /** Whether the chunk may have room for only one more batch. */
  shouldPause = false;
  readonly store: Store;
  readonly #batch = new Batch(FILTER_BITS);
  readonly #counts = new Counters();
  readonly #prefilter: Prefilter;
  readonly #fired: boolean[] = [];
  #snapshot!: SharedArrays;
  #stepper!: ReadingStepper;
  #walk!: Walk;
  #symmetry: ReadingSymmetry | null = null;
  /** The current chunk, its first state, and the number of words in its items. */
  #chunk!: Chunk;
  #first = 0;
  #filled = 0;
  /** The latest state that was begun; -1 between chunks. */
  #open = -1;

  constructor(snapshot: SharedArrays, counts: Int32Array) {
    this.store = new Store(snapshot.store.layout);
    this.#batch.adopt(snapshot.store.layout);
    this.#batch.isFiltering = snapshot.steps.length === 0;
    this.#batch.dropsLoops = true;
    this.#counts.rows = counts;
    this.#prefilter = new Prefilter(snapshot);
    this.adopt(snapshot);
  }

  /** Switches to a later snapshot with the same number of recalls. */
  adopt(snapshot: SharedArrays): void {
    const { store } = this;
    store.rows = snapshot.store.rows;
    store.visited = new VisitedSet(snapshot.store.slots);
    const parts = { store, batch: this.#batch, counts: this.#counts };
    const onRow = this.#begin;
    const stepper = new ReadingStepper(snapshot, { ...parts, fired: this.#fired, onRow });
    const lists = { pool: stepper.pool, firstForgeryPlace: stepper.pool.firsts.length };
    const sources = { ...parts, lists, gates: new GateMemo(snapshot.gates), stepper, pace: this };
    this.#snapshot = snapshot;
    this.#stepper = stepper;
    this.#walk = store.layout.words === 2 ? new WalkTwo(sources) : new WalkAny(sources);
    this.#symmetry = snapshot.symmetry && new ReadingSymmetry(snapshot.symmetry);
  }

  /** Sets how many states, words of transition lists and words of arcs may be read. */
  admit(states: number, lists: number, arcs: number): void {
    this.store.size = states;
    this.#stepper.complete = lists;
    if (this.#symmetry !== null) this.#symmetry.complete = arcs;
  }

  expand(chunk: Chunk, first: number, looksUp: boolean): void {
    this.#prefilter.looksUp = looksUp;
    const { outcomes } = chunk;
    const end = first + outcomes.length;
    [this.#chunk, this.#first, this.#filled] = [chunk, first, 0];
    chunk.remaining.fill(0);
    this.#flush();
    for (let row = first, to = first; row < end;) {
      if (outcomes[row - first] === RowOutcome.skipped) row++;
      else if (this.shouldPause) outcomes[row++ - first] = RowOutcome.handedBack;
      else {
        to = Math.max(to, row);
        while (to < end && outcomes[to - first] !== RowOutcome.skipped) to++;
        row = this.#walk.rows(row, to);
        if (row !== this.#open) continue;
        this.#batch.rollBackRow();
        outcomes[row++ - first] = RowOutcome.handedBack;
      }
    }
    this.#begin(-1);
    this.#flush();
  }

  quiescent(row: number): void {
    this.#chunk.outcomes[row - this.#first] = RowOutcome.quiescent;
  }

  /** A state whose successors overflow the batch is handed back. */
  flush(): boolean {
    return false;
  }

  isInterrupted(): boolean {
    return false;
  }

  /** Records the transitions of the previous state, and makes room for the successors of the next. */
  readonly #begin = (row: number): void => {
    const batch = this.#batch;
    if (this.#open >= 0) this.#chunk.generated[this.#open - this.#first] = batch.generated;
    batch.generated = 0;
    this.#open = row;
    if (batch.pending > BATCH - MIN_FREE) this.#flush();
  };

  #flush(): void {
    const batch = this.#batch;
    const { items, remaining } = this.#chunk;
    const { isKept } = this.#prefilter;
    const stride = this.store.layout.words + 2;
    const from = batch.items;
    let filled = this.#filled;
    this.#prefilter.mark(batch, this.store, this.#snapshot.steps, this.#symmetry);
    for (let at = 0; at < batch.pending; at++) {
      if (isKept[at] === 0) continue;
      for (let word = 0; word < stride; word++) items[filled++] = from[at * stride + word]!;
      remaining[from[at * stride + stride - 1]! - this.#first]!++;
    }
    this.#filled = filled;
    this.shouldPause = filled + 2 * BATCH * stride > items.length;
    batch.clear();
  }
}
