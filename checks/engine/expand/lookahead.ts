/**
 * Feeds a search with precomputed successors. A *chunk* is a range of stored states that was
 * expanded ahead of the search, from memos alone, possibly by a worker thread. The search takes the
 * successors in the order of their parents, and itself expands the states for which a memo entry
 * was missing. So states are numbered, interned and checked exactly as on a single thread.
 */
import { assert } from "../../base/assert.ts";
import { lowerBound } from "../../base/collections.ts";
import type { ChunkPlan, ChunkSupply } from "../chunks/chunk-supply.ts";
import { assign, type Chunk, RowOutcome, ChunkTask } from "../chunks/chunk.ts";
import { BATCH, type Batch } from "../store/batch.ts";
import type { RowStepper } from "./row-stepper.ts";
import type { Pace } from "./walk.ts";

export class Lookahead implements ChunkPlan {
  readonly #supply: ChunkSupply;
  readonly #stepper: RowStepper;
  /** The states that violate the scenario's bounds, ascending. */
  readonly #outside: readonly number[];
  /**
   * The precomputed successors of the range of states that the search has reached; null if the
   * search must expand these states itself.
   */
  #chunk: Chunk | null = null;
  /** The states `#row..#end - 1` are the part of the current chunk that is not yet consumed. */
  #row = 0;
  #end = 0;

  constructor(supply: ChunkSupply, stepper: RowStepper, outside: readonly number[]) {
    this.#supply = supply;
    this.#stepper = stepper;
    this.#outside = outside;
  }

  count(): number {
    return this.#supply.sources.store.size >> this.#supply.tuning.bits;
  }

  assign(index: number, chunk: Chunk): void {
    const outside = this.#outside;
    const first = Math.max(this.#row, index << this.#supply.tuning.bits);
    const end = this.#endOf(index);
    assign(chunk, first, end, false);
    for (let at = lowerBound(outside, first); at < outside.length && outside[at]! < end; at++)
      chunk.outcomes[outside[at]! - first] = RowOutcome.skipped;
  }

  /**
   * Abandons a range of states whose successors were computed in advance. Their transitions were
   * already counted for rule coverage, so the counts are undone for the states that the search has
   * not reached.
   */
  discard({ task, outcomes }: Chunk): void {
    const first = task[ChunkTask.first]!;
    for (let row = Math.max(first, this.#row); row < task[ChunkTask.end]!; row++)
      if (outcomes[row - first]! < RowOutcome.handedBack) this.#stepper.uncount(row);
  }

  /**
   * Tells the search which states it must expand itself, because their successors were not computed
   * in advance: those from `row` up to, but excluding, the result. A result of `row` means that
   * `take` has the successors of that state. Call it with ascending indices, and never in the
   * middle of expanding a state.
   */
  slowRangeEnd(row: number): number {
    if (row >= this.#end) {
      const index = row >> this.#supply.tuning.bits;
      this.#row = row;
      this.#chunk = this.#supply.chunk(this, index);
      this.#end = this.#chunk?.task[ChunkTask.end] ?? this.#endOf(index);
      if (this.#chunk !== null) this.#assertCovers(this.#chunk, row);
    }
    if (this.#chunk === null) return this.#end;

    const { task, outcomes } = this.#chunk;
    let next = row;
    while (next < this.#end && outcomes[next - task[ChunkTask.first]!]! >= RowOutcome.handedBack)
      next++;
    return next;
  }

  /**
   * Copies precomputed successors into `batch`, except known duplicates. It starts with those of
   * the state `from`, and stops before the state `to` at the latest. Returns the index of the state
   * to continue with, which is still `from` if the batch is too full.
   */
  take(from: number, to: number, batch: Batch, pace: Pace): number {
    const { task, outcomes, generated, begins, items, marks } = this.#chunk!;
    const first = task[ChunkTask.first]!;
    const end = Math.min(to, this.#end) - first;
    const begin = begins[from - first]!;
    const maxEnd = begin + BATCH - batch.pending;

    let at = from - first;
    let transitions = 0;
    let isQuiescent = false;
    for (; at < end && !isQuiescent; at++) {
      if (outcomes[at]! >= RowOutcome.handedBack || begins[at + 1]! > maxEnd) break;
      isQuiescent = outcomes[at] === RowOutcome.quiescent;
      transitions += generated[at]!;
    }

    batch.begin();
    batch.append(items, marks, begin, begins[at]!);
    batch.generated += transitions;
    batch.horizon = Math.min(batch.horizon, task[ChunkTask.horizon]!);
    this.#row = first + at;
    if (isQuiescent) pace.quiescent(this.#row - 1);
    return this.#row;
  }

  /**
   * Cancels all work done ahead of the search: drops the unused successors, and collects the worker
   * threads' coverage counts. Call it before changing the stored states or memoised transitions in
   * place, since the workers read both.
   */
  recall(): void {
    const chunk = this.#chunk;
    this.#chunk = null;
    this.#end = 0;
    this.#supply.recall();
    if (chunk !== null) this.discard(chunk);
  }

  /** A chunk may come from another thread, and its states are not expanded again. */
  #assertCovers({ task, begins, marks }: Chunk, row: number): void {
    const first = task[ChunkTask.first]!;
    const end = task[ChunkTask.end]!;
    const { size } = this.#supply.sources.store;
    assert(first <= row && row < end && end <= size, "a chunk holds the next stored states");
    assert(begins[end - first]! <= marks.length, "a chunk's successors fit into its buffer");
  }

  #endOf(index: number): number {
    return Math.min(this.#supply.sources.store.size, (index + 1) << this.#supply.tuning.bits);
  }
}
