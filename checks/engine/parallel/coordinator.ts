/**
 * Spreads one search over threads. Workers expand chunks of states ahead of the main thread, on its
 * memos, and drop the successors that would have no effect. The main thread takes the chunks in order:
 * it stores what remains, and expands the states that workers handed back at a memo miss, and any
 * chunk that none has claimed. So states are numbered, interned and checked as without threads.
 */
import { lowerBound } from "../../base/collections.ts";
import { borrowThread, onTermination, type Thread } from "../../base/host/host.ts";
import type { CheckOptions, WorkerUsage } from "../../results/report.ts";
import type { Expander } from "../expand/expander.ts";
import type { Lookahead, Pace } from "../expand/walk.ts";
import type { Observer } from "../memos/observer.ts";
import { Columns } from "../states/columns.ts";
import type { Tables } from "../states/tables.ts";
import { BATCH, type Batch } from "../store/batch.ts";
import {
  boardOf,
  claim,
  RowOutcome,
  rehashParts,
  Status,
  Word,
  type Board,
  type Chunk,
} from "./board.ts";
import { Snapshots } from "./snapshot.ts";
import { MAX_COUNTERS, Workers } from "./workers.ts";

/** Tests change these, so that the workers take part in tiny searches. */
export const threadTuning = {
  /** A chunk has 2^10 states. */
  chunkBits: 10,
  /**
   * Workers keep this many chunks ahead, so that the main thread seldom waits for one; it expands
   * those that they skip. With 0 it leaves every chunk to them.
   */
  lead: 4,
  /** The seconds after which a worker that has not finished its chunk counts as dead. */
  patience: 20,
};

/** How long the main thread leaves a chunk to the workers if `lead` is 0. */
const MAX_UNCLAIMED_MS = 10_000;
/** After this many chunks in a row that were mostly handed back, the workers rest. */
const MAX_FUTILE = 8;
/** The first and the longest rest, in chunks. */
const [MIN_REST, MAX_REST] = [16, 1024];
/** The least number of states for which rehashing is shared out, and a generous time for each. */
const [MIN_REHASHED, REHASH_SECONDS] = [2 ** 15, 1e-6];

export interface DividedSearch {
  readonly tables: Tables;
  readonly expander: Expander;
  readonly observers: readonly Observer[];
  /** The states that violate the scenario's bounds, ascending. */
  readonly outside: readonly number[];
}

class Coordinator implements Lookahead {
  readonly #parts: DividedSearch;
  readonly #columns: Columns;
  readonly #board: Board;
  readonly #workers: Workers;
  /** The number of states that were taken from workers. */
  #taken = 0;
  #recalls = 0;
  /** The number of the chunk that the main thread is in, and of the next one to offer. */
  #number = -1;
  #offered = 0;
  /** The current chunk if a worker has expanded it, its next state, and the offset of its successors. */
  #chunk: Chunk | null = null;
  #row = 0;
  #offset = 0;
  #takenBefore = 0;
  #futile = 0;
  #rest = MIN_REST;
  #restsUntil = 0;

  constructor(parts: DividedSearch, threads: readonly Thread[]) {
    const { tables, expander, observers } = parts;
    const { chunkBits, lead } = threadTuning;
    const all = threads.length + 1;
    this.#parts = parts;
    this.#columns = new Columns(tables);
    this.#board = boardOf(lead + 4 * all, chunkBits, all);
    const snapshots = new Snapshots(tables, expander.store, observers);
    this.#workers = new Workers(threads, this.#board, snapshots);
    expander.lookahead = this;
    expander.store.rehashInParts = () => this.#rehash();
  }

  get usage(): WorkerUsage {
    return { threads: this.#board.threads, expanded: this.#taken, waited: this.#workers.waited };
  }

  /** Releases the workers. Their coverage counts are lost, unless `recall` came first. */
  close(): void {
    const { expander } = this.#parts;
    expander.lookahead = null;
    expander.store.rehashInParts = null;
    this.#workers.close();
  }

  ownUntil(row: number): number {
    const { chunkBits } = this.#board;
    if (row >> chunkBits !== this.#number) this.#enter(row);
    const [first, end] = [this.#number << chunkBits, (this.#number + 1) << chunkBits];
    if (this.#chunk === null) return end;
    const { outcomes } = this.#chunk;
    let next = row;
    while (next < end && outcomes[next - first]! >= RowOutcome.handedBack) next++;
    return next;
  }

  take(from: number, to: number, batch: Batch, pace: Pace): number {
    // phase: appending
    const { outcomes, generated, remaining, items } = this.#chunk!;
    const first = this.#number << this.#board.chunkBits;
    const end = Math.min(to - first, outcomes.length);
    const stride = this.#parts.expander.store.layout.words + 2;
    const begin = batch.pending;
    let [at, pending, counted] = [from - first, begin, 0];
    let isQuiescent = false;
    for (; at < end && !isQuiescent; at++) {
      if (outcomes[at]! >= RowOutcome.handedBack || pending + remaining[at]! >= BATCH) break;
      isQuiescent = outcomes[at] === RowOutcome.quiescent;
      pending += remaining[at]!;
      counted += generated[at]!;
    }
    const words = (pending - begin) * stride;
    const target = batch.items;
    for (let word = 0, source = this.#offset, place = begin * stride; word < words; word++)
      target[place + word] = items[source + word]!;
    batch.isRecent.fill(0, begin, pending);
    batch.begin();
    batch.save(pending, counted);
    this.#offset += words;
    this.#row = first + at;
    this.#taken += this.#row - from;
    if (isQuiescent) pace.quiescent(this.#row - 1);
    return first + at;
  }

  recall(): void {
    const { chunks } = this.#board;
    const { tables, expander } = this.#parts;
    const numbers = [];
    for (let number = this.#number + 1; number < this.#offered; number++) numbers.push(number);
    const claimed = numbers.filter((number) => !this.#withdraw(number));
    if (this.#chunk !== null) this.#uncount(this.#number, this.#row);
    for (const number of claimed) {
      this.#await(number);
      this.#uncount(number, number << this.#board.chunkBits);
    }
    for (const { status } of chunks) Atomics.store(status, 0, Status.free);
    expander.counts.reserve();
    this.#workers.moveCounts(expander.counts.rows, tables.lists.pool.counters);
    this.#chunk = null;
    this.#offered = this.#number + 1;
    this.#recalls++;
  }

  /** Moves on to the chunk of a state, and offers those after it. */
  #enter(row: number): void {
    const { chunks, chunkBits } = this.#board;
    const number = row >> chunkBits;
    this.#workers.assertAlive();
    if (this.#chunk !== null) this.#rate();
    // A chunk is passed over only if all its states are outside the bounds.
    for (let passed = this.#number; passed < Math.min(number, this.#offered); passed++)
      if (passed >= 0) this.#free(passed);
    this.#number = number;
    this.#chunk = null;
    this.#offer();
    // A worker that scans during a recall may pass a chunk by for good, so no offer is final.
    if (threadTuning.lead === 0)
      Atomics.wait(chunks[number % chunks.length]!.status, 0, number + 1, MAX_UNCLAIMED_MS);
    if (this.#withdraw(number)) return;
    this.#chunk = this.#await(number);
    [this.#row, this.#offset, this.#takenBefore] = [number << chunkBits, 0, this.#taken];
  }

  /** Lets the workers rest if they hand back nearly all states, as with joint steps or time. */
  #rate(): void {
    const isFutile = 8 * (this.#taken - this.#takenBefore) < 1 << this.#board.chunkBits;
    this.#futile = isFutile ? this.#futile + 1 : 0;
    if (!isFutile) this.#rest = MIN_REST;
    if (this.#futile < MAX_FUTILE) return;
    this.#restsUntil = this.#offered + this.#rest;
    this.#rest = Math.min(MAX_REST, 2 * this.#rest);
    this.#futile = 0;
  }

  #offer(): void {
    const { control, chunks, chunkBits } = this.#board;
    const { tables, expander, outside } = this.#parts;
    const { store } = expander;
    const { pool } = tables.lists;
    const end = Math.min(this.#number + chunks.length, store.size >> chunkBits);
    const from = Math.max(
      this.#offered,
      this.#number + Math.max(1, threadTuning.lead),
      this.#restsUntil,
    );
    Atomics.store(control, Word.first, this.#number + threadTuning.lead);
    // A list that was derived outside the search may lead to ids that do not fit the layout.
    if (from >= end || pool.counters > MAX_COUNTERS || this.#columns.overflow(store.layout)) return;
    expander.stepper.reserve();
    this.#workers.inform(this.#recalls);
    Atomics.store(control, Word.states, store.size);
    Atomics.store(control, Word.lists, pool.complete);
    Atomics.store(control, Word.arcs, tables.symmetry?.invariants.complete ?? 0);
    for (let number = from; number < end; number++) {
      const { outcomes, status } = chunks[number % chunks.length]!;
      const first = number << chunkBits;
      outcomes.fill(RowOutcome.expanded);
      const to = lowerBound(outside, first + outcomes.length);
      for (let at = lowerBound(outside, first); at < to; at++)
        outcomes[outside[at]! - first] = RowOutcome.skipped;
      Atomics.store(status, 0, number + 1);
    }
    this.#offered = end;
    Atomics.store(control, Word.end, end);
    this.#workers.wake();
  }

  /** Takes a chunk off offer. Returns false if a worker has claimed it. */
  #withdraw(number: number): boolean {
    const chunk = this.#board.chunks[number % this.#board.chunks.length]!;
    return claim(chunk, number, Status.free) || Atomics.load(chunk.status, 0) === Status.free;
  }

  #await(number: number): Chunk {
    const chunk = this.#board.chunks[number % this.#board.chunks.length]!;
    this.#workers.waitFor(chunk.status, 0, Status.done, threadTuning.patience);
    return chunk;
  }

  #free(number: number): void {
    if (!this.#withdraw(number)) Atomics.store(this.#await(number).status, 0, Status.free);
  }

  /** Rolls back the coverage counts of a chunk's expanded states, from one on. */
  #uncount(number: number, from: number): void {
    const { chunks, chunkBits } = this.#board;
    const { outcomes } = chunks[number % chunks.length]!;
    const first = number << chunkBits;
    for (let row = from; row < first + outcomes.length; row++)
      if (outcomes[row - first]! < RowOutcome.handedBack) this.#parts.expander.stepper.uncount(row);
  }

  /** Rehashes the visited set on all threads; returns false if it is too small for that to pay. */
  #rehash(): boolean {
    const { control, threads: parts } = this.#board;
    const { store } = this.#parts.expander;
    if (store.size < MIN_REHASHED && threadTuning.lead > 0) return false;
    this.#workers.inform(this.#recalls);
    Atomics.store(control, Word.states, store.size);
    Atomics.store(control, Word.partsUnfinished, parts);
    Atomics.store(control, Word.partsLeft, parts);
    this.#workers.wake();
    rehashParts(this.#board, (part) => store.visited.rehash(store, part, parts));
    const patience = threadTuning.patience + store.size * REHASH_SECONDS;
    this.#workers.waitFor(control, Word.partsUnfinished, 0, patience);
    return true;
  }
}

/**
 * Whether workers can expand any state. Synchronous rounds have no memo of sends; lists of forgeries
 * and urgent steps are looked up by code that reads the model.
 */
const isDivisible = ({ tables, observers }: DividedSearch): boolean =>
  !tables.instance.inRounds &&
  !tables.lists.hasForgeryLists &&
  tables.urgent === null &&
  tables.deferred === null &&
  observers.every((one) => !one.stepping || one.shareSteps !== undefined);

/** Decides when a search starts and releases its worker threads. */
export class Threading {
  readonly #parts: DividedSearch;
  /** The number of threads that are yet to be started, and after how many seconds. */
  #wanted = 0;
  #after = 0;
  #coordinator: Coordinator | null = null;

  constructor(parts: DividedSearch) {
    this.#parts = parts;
  }

  /** Null unless worker threads have been started. */
  get usage(): WorkerUsage | null {
    return this.#coordinator?.usage ?? null;
  }

  /** Runs a part of the search, in which `startIfDue` may start threads, and releases them. */
  async during(
    { workers = 1, workersAfter = 0 }: Pick<CheckOptions, "workers" | "workersAfter">,
    search: () => Promise<void>,
  ): Promise<void> {
    const { expander } = this.#parts;
    this.#wanted = isDivisible(this.#parts) ? workers - 1 : 0;
    this.#after = workersAfter;
    // The largest arrays move to shared memory while they are small.
    if (this.#wanted > 0) expander.store.share();
    const release = (): void => {
      forget();
      if (expander.lookahead !== null) this.#coordinator!.close();
    };
    const forget = onTermination(release);
    try {
      await search();
      expander.lookahead?.recall();
    } finally {
      release();
    }
  }

  /** Call it between the expansions of two states. */
  startIfDue(seconds: number): void {
    const { size } = this.#parts.expander.store;
    if (this.#wanted < 1 || seconds < this.#after || size >> threadTuning.chunkBits === 0) return;
    // A platform without threads lends none.
    const threads = Array.from({ length: this.#wanted }, borrowThread).filter((it) => it !== null);
    this.#coordinator = threads.length === 0 ? null : new Coordinator(this.#parts, threads);
    this.#wanted = 0;
  }
}
