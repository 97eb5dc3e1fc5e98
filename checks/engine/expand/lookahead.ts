/**
 * Feeds a search from expanded chunks. The search takes their successors in order, and expands the
 * states that were handed back itself. So states are numbered, interned and checked as if it had
 * expanded them all, whichever threads have helped.
 */
import { lowerBound } from "../../base/collections.ts";
import { type ChunkPlan, type ChunkSupply, chunkTuning } from "../chunks/chunk-supply.ts";
import { assign, type Chunk, RowOutcome, ChunkTask } from "../chunks/chunk.ts";
import { BATCH, type Batch } from "../store/batch.ts";
import type { RowStepper } from "./row-stepper.ts";
import type { Pace } from "./walk.ts";

export class Lookahead implements ChunkPlan {
  readonly #supply: ChunkSupply;
  readonly #stepper: RowStepper;
  /** The states that violate the scenario's bounds, ascending. */
  readonly #outside: readonly number[];
  /** The current chunk, if it is expanded; its first state that was not taken, and its end. */
  #chunk: Chunk | null = null;
  #row = 0;
  #end = 0;

  constructor(supply: ChunkSupply, stepper: RowStepper, outside: readonly number[]) {
    this.#supply = supply;
    this.#stepper = stepper;
    this.#outside = outside;
  }

  count(): number {
    return this.#supply.sources.store.size >> chunkTuning.bits;
  }

  assign(index: number, chunk: Chunk): void {
    const outside = this.#outside;
    const first = Math.max(this.#row, index << chunkTuning.bits);
    const end = this.#endOf(index);
    assign(chunk, first, end, false);
    for (let at = lowerBound(outside, first); at < outside.length && outside[at]! < end; at++)
      chunk.outcomes[outside[at]! - first] = RowOutcome.skipped;
  }

  /** Rolls back the coverage counts of the states that were expanded, and not taken. */
  discard({ task, outcomes }: Chunk): void {
    const first = task[ChunkTask.first]!;
    for (let row = Math.max(first, this.#row); row < task[ChunkTask.end]!; row++)
      if (outcomes[row - first]! < RowOutcome.handedBack) this.#stepper.uncount(row);
  }

  /**
   * Returns the end of the states from `row` on that the caller has to expand; `row` itself if it can
   * `take` that one. Calls ascend, and come between the expansions of two states.
   */
  ownUntil(row: number): number {
    if (row >= this.#end) {
      const index = row >> chunkTuning.bits;
      this.#row = row;
      this.#chunk = this.#supply.chunk(this, index);
      this.#end = this.#chunk?.task[ChunkTask.end] ?? this.#endOf(index);
    }
    if (this.#chunk === null) return this.#end;
    const { task, outcomes } = this.#chunk;
    let next = row;
    while (next < this.#end && outcomes[next - task[ChunkTask.first]!]! >= RowOutcome.handedBack)
      next++;
    return next;
  }

  /**
   * Appends to the batch the successors of some states from `from` on and below `to`, but for those
   * known to have no effect. Returns the next state; `from` itself if the batch is too full.
   */
  take(from: number, to: number, batch: Batch, pace: Pace): number {
    const { task, outcomes, generated, begins, items, marks } = this.#chunk!;
    const first = task[ChunkTask.first]!;
    const end = Math.min(to, this.#end) - first;
    const begin = begins[from - first]!;
    const most = begin + BATCH - batch.pending;
    let at = from - first;
    let counted = 0;
    let isQuiescent = false;
    for (; at < end && !isQuiescent; at++) {
      if (outcomes[at]! >= RowOutcome.handedBack || begins[at + 1]! > most) break;
      isQuiescent = outcomes[at] === RowOutcome.quiescent;
      counted += generated[at]!;
    }
    batch.begin();
    batch.append(items, marks, begin, begins[at]!);
    batch.generated += counted;
    batch.horizon = Math.min(batch.horizon, task[ChunkTask.horizon]!);
    this.#row = first + at;
    if (isQuiescent) pace.quiescent(this.#row - 1);
    return this.#row;
  }

  /**
   * Drops what was not taken, and adds the coverage counts of other threads to this one's. Call it
   * before stored states or transition lists change in place.
   */
  recall(): void {
    const chunk = this.#chunk;
    this.#chunk = null;
    this.#end = 0;
    this.#supply.recall();
    if (chunk !== null) this.discard(chunk);
  }

  #endOf(index: number): number {
    return Math.min(this.#supply.sources.store.size, (index + 1) << chunkTuning.bits);
  }
}
