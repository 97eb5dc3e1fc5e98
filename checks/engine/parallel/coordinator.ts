/**
 * Spreads chunks over threads. Workers expand them ahead of the main thread, on its memos. The main
 * thread asks for them in order, and expands any that none has claimed.
 */
import { borrowThread, onTermination, type Thread } from "../../base/host/host.ts";
import { shared } from "../../base/memory/sharing.ts";
import type { CheckOptions, WorkerUsage } from "../../results/report.ts";
import { type ChunkPlan, chunkTuning, type ChunkWorkers } from "../chunks/chunk-supply.ts";
import { type Chunk, ChunkTask } from "../chunks/chunk.ts";
import { Snapshots } from "../chunks/snapshot.ts";
import type { Expander } from "../expand/expander.ts";
import { NO_HORIZON } from "../store/batch.ts";
import type { Indexer } from "../store/store.ts";
import { boardOf, claim, Status, Word, type Board, type Offer } from "./board.ts";
import { horizonOf, indexPart, insertsOnAll } from "./indexing.ts";
import { MAX_COUNTERS, Workers } from "./workers.ts";

/** Tests change these, so that the workers take part in tiny searches. */
export const threadTuning = {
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
/** A generous time for inserting one state into the visited set. */
const INDEX_SECONDS = 1e-6;

class Coordinator implements ChunkWorkers, Indexer {
  readonly lags: boolean;
  readonly #expander: Expander;
  readonly #snapshots: Snapshots;
  readonly #board: Board;
  readonly #workers: Workers;
  /** The number of states that workers have expanded for the main thread. */
  #expanded = 0;
  #recalls = 0;
  #plan: ChunkPlan | null = null;
  /** The index of the chunk that the main thread is in, and of the next one to offer. */
  #index = -1;
  #offered = 0;
  /** The first chunk that was offered after the latest rehash, during which lookups may miss. */
  #trusted = 0;

  constructor(expander: Expander, threads: readonly Thread[]) {
    const all = threads.length + 1;
    this.#expander = expander;
    this.#snapshots = new Snapshots(expander.supply.sources, shared);
    this.#board = boardOf(threadTuning.lead + 4 * all, 1 << chunkTuning.bits, all);
    this.lags = insertsOnAll(this.#board);
    this.#board.indexed.fill(this.lags ? expander.store.size : NO_HORIZON);
    this.#workers = new Workers(threads, this.#board, this.#snapshots);
    expander.supply.workers = this;
    expander.store.indexBy(this);
  }

  get usage(): WorkerUsage {
    return { threads: this.#board.threads, expanded: this.#expanded, waited: this.#workers.waited };
  }

  /** Releases the workers. Their coverage counts are lost, unless `recall` came first. */
  close(): void {
    try {
      if (Atomics.load(this.#board.control, Word.hasFailed) === 0) this.complete();
    } finally {
      this.#expander.supply.workers = null;
      this.#expander.store.indexBy(null);
      this.#workers.close();
    }
  }

  enter(plan: ChunkPlan, index: number, offeredFrom: number): Chunk | null {
    this.#workers.assertAlive();
    // A chunk is passed over only if all its states are skipped.
    for (let passed = this.#index; passed < Math.min(index, this.#offered); passed++)
      if (passed >= 0) this.#free(passed);
    this.#plan = plan;
    this.#index = index;
    this.#offer(plan, offeredFrom);
    // A worker that scans during a recall may pass a chunk by for good, so no offer is final.
    if (threadTuning.lead === 0)
      Atomics.wait(this.#at(index).status, 0, index + 1, MAX_UNCLAIMED_MS);
    if (this.#withdraw(index)) return null;
    const chunk = this.#await(index);
    if (index < this.#trusted) chunk.task[ChunkTask.horizon] = 0;
    this.#expanded += chunk.task[ChunkTask.expanded]!;
    return chunk;
  }

  recall(): void {
    const { counts, supply } = this.#expander;
    const claimed = [];
    for (let index = this.#index + 1; index < this.#offered; index++)
      if (!this.#withdraw(index)) claimed.push(index);
    const chunks = claimed.map((index) => this.#await(index));
    for (const { status } of this.#board.offers) Atomics.store(status, 0, Status.free);
    counts.reserve();
    this.#workers.moveCounts(counts.rows, supply.sources.tables.lists.pool.counters);
    [this.#index, this.#offered, this.#trusted] = [-1, 0, 0];
    this.complete();
    Atomics.store(this.#board.control, Word.end, 0);
    this.#recalls++;
    for (const chunk of chunks) this.#plan!.discard(chunk);
  }

  #offer(plan: ChunkPlan, offeredFrom: number): void {
    const { control, offers } = this.#board;
    const { pool } = this.#expander.supply.sources.tables.lists;
    const end = Math.min(this.#index + offers.length, plan.count());
    const from = Math.max(this.#offered, this.#index + Math.max(1, threadTuning.lead), offeredFrom);
    Atomics.store(control, Word.first, this.#index + threadTuning.lead);
    if (from >= end || pool.counters > MAX_COUNTERS) return;
    this.#publish();
    for (let index = from; index < end; index++) {
      plan.assign(index, this.#at(index).chunk);
      Atomics.store(this.#at(index).status, 0, index + 1);
    }
    this.#offered = end;
    Atomics.store(control, Word.end, end);
    this.#workers.wake();
  }

  #publish(): void {
    const { control } = this.#board;
    this.#workers.inform(this.#recalls);
    const { states, lists, arcs } = this.#snapshots.extent;
    Atomics.store(control, Word.states, states);
    Atomics.store(control, Word.lists, lists);
    Atomics.store(control, Word.arcs, arcs);
  }

  #at(index: number): Offer {
    return this.#board.offers[index % this.#board.offers.length]!;
  }

  /** Takes a chunk off offer. Returns false if a worker has claimed it. */
  #withdraw(index: number): boolean {
    const offer = this.#at(index);
    return claim(offer, index, Status.free) || Atomics.load(offer.status, 0) === Status.free;
  }

  #await(index: number): Chunk {
    const { status, chunk } = this.#at(index);
    this.#workers.waitFor(status, 0, Status.done, threadTuning.patience);
    return chunk;
  }

  #free(index: number): void {
    if (this.#withdraw(index)) return;
    this.#await(index);
    Atomics.store(this.#at(index).status, 0, Status.free);
  }

  horizon(): number {
    return horizonOf(this.#board);
  }

  complete(): void {
    const { store } = this.#expander;
    const { indexed, locks } = this.#board;
    const patience = threadTuning.patience + store.size * INDEX_SECONDS;
    while (this.horizon() < store.size) {
      for (const part of indexed.keys()) indexPart(this.#board, part, () => store);
      for (const part of locks.keys())
        if (Atomics.load(indexed, part) < store.size)
          this.#workers.waitFor(locks, part, 0, patience);
    }
  }

  rehash(): void {
    const { indexed } = this.#board;
    this.#publish();
    this.#trusted = this.#offered;
    for (const part of indexed.keys()) Atomics.store(indexed, part, 0);
    this.#workers.wake();
    this.complete();
  }
}

/** Decides when a search starts and releases its worker threads. */
export class Threading {
  readonly #expander: Expander;
  /** The number of threads that are yet to be started, and after how many seconds. */
  #wanted = 0;
  #after = 0;
  #coordinator: Coordinator | null = null;
  #isActive = false;

  /** @param seconds returns the time since the search began. */
  constructor(expander: Expander, seconds: () => number) {
    this.#expander = expander;
    expander.supply.beforeChunk = () => {
      if (this.#wanted > 0 && seconds() >= this.#after) this.#start();
    };
  }

  /** Null unless worker threads have been started. */
  get usage(): WorkerUsage | null {
    return this.#coordinator?.usage ?? null;
  }

  /** Runs work whose chunks may start threads, and releases them. Calls may be nested. */
  async during<T>(
    { workers = 1, workersAfter = 0 }: Pick<CheckOptions, "workers" | "workersAfter">,
    work: () => Promise<T>,
  ): Promise<T> {
    if (this.#isActive) return work();
    const { store, supply, lookahead } = this.#expander;
    this.#wanted = workers - 1;
    this.#after = workersAfter;
    this.#isActive = true;
    // The largest arrays move to shared memory while they are small.
    if (this.#wanted > 0) store.share(shared);
    const release = (): void => {
      forget();
      [this.#wanted, this.#isActive] = [0, false];
      if (supply.workers !== null) this.#coordinator!.close();
    };
    const forget = onTermination(release);
    try {
      const result = await work();
      lookahead.recall();
      return result;
    } finally {
      release();
    }
  }

  #start(): void {
    // A platform without threads lends none.
    const threads = Array.from({ length: this.#wanted }, borrowThread).filter((it) => it !== null);
    this.#coordinator = threads.length === 0 ? null : new Coordinator(this.#expander, threads);
    this.#wanted = 0;
  }
}
