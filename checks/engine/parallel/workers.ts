/** The worker threads of one search, as the main thread sees them: it informs them, and waits. */
import { WorkerFailure } from "../../base/errors.ts";
import { collectGarbage, host, type Thread } from "../../base/host/host.ts";
import { sharedIntegers } from "../../base/memory/sharing.ts";
import { Word, type Board } from "./board.ts";
import type { WorkerSetup } from "./serve.ts";
import type { Snapshots } from "../chunks/snapshot.ts";

/** More coverage counters than the largest pool of transition lists has. */
export const MAX_COUNTERS: number = 2 ** 23;
/** A wait is counted in short naps, so that a suspended machine is not taken for a dead thread. */
const NAP_MS = 50;
/** The least garbage that is worth a collection, in bytes. */
const MIN_GARBAGE = 2 ** 24;

/** The bytes of shared memory that are no longer used. V8 does not count them towards a collection. */
let garbage = 0;

export class Workers {
  /** The seconds that the main thread has waited for the workers. */
  waited = 0;
  readonly #board: Board;
  readonly #snapshots: Snapshots;
  readonly #threads: readonly { readonly thread: Thread; readonly counts: Int32Array }[];

  constructor(threads: readonly Thread[], board: Board, snapshots: Snapshots) {
    this.#board = board;
    this.#snapshots = snapshots;
    this.#threads = threads.map((thread) => ({ thread, counts: sharedIntegers(MAX_COUNTERS) }));
    for (const { thread, counts } of this.#threads)
      thread.post({ board, counts } satisfies WorkerSetup);
    this.inform(0);
  }

  /** Posts a snapshot, if the last one is out of date. */
  inform(recalls: number): void {
    const next = this.#snapshots.next(recalls);
    if (next === null) return;
    const { control } = this.#board;
    for (const { thread } of this.#threads) thread.post(next.snapshot);
    Atomics.add(control, Word.snapshots, 1);
    garbage += next.superseded;
    if (garbage < Math.max(MIN_GARBAGE, host.memory() / 8)) return;
    garbage = 0;
    Atomics.add(control, Word.collections, 1);
    collectGarbage();
  }

  wake(): void {
    Atomics.add(this.#board.control, Word.bell, 1);
    Atomics.notify(this.#board.control, Word.bell);
  }

  /**
   * Blocks until a word has a value.
   * @param patience the seconds after which the thread that should write it counts as dead.
   * @throws WorkerFailure
   */
  waitFor(words: Int32Array, at: number, value: number, patience: number): void {
    let now = Atomics.load(words, at);
    if (now === value) return;
    const since = host.now();
    for (let naps = 0; now !== value; now = Atomics.load(words, at)) {
      if (Atomics.wait(words, at, now, NAP_MS) !== "timed-out") continue;
      this.assertAlive();
      if (++naps * NAP_MS <= 1000 * patience) continue;
      this.#fail("it does not answer");
    }
    this.waited += host.now() - since;
  }

  /** @throws WorkerFailure */
  assertAlive(): void {
    for (const { thread } of this.#threads) if (thread.failure !== null) this.#fail(thread.failure);
    if (Atomics.load(this.#board.control, Word.hasFailed) === 1) this.#fail("it threw an error");
  }

  /** No worker is reused after a failure: its cause may have ended others, unnoticed so far. */
  #fail(why: string): never {
    Atomics.store(this.#board.control, Word.hasFailed, 1);
    throw new WorkerFailure(why);
  }

  /** Moves the workers' first `count` coverage counts to another array. They must be idle. */
  moveCounts(total: Int32Array, count: number): void {
    const end = Math.min(count, MAX_COUNTERS);
    for (const { counts } of this.#threads) {
      for (let at = 0; at < end; at++) total[at]! += counts[at]!;
      counts.fill(0, 0, end);
    }
  }

  close(): void {
    Atomics.store(this.#board.control, Word.isClosed, 1);
    this.wake();
    garbage += this.#snapshots.bytes;
    if (Atomics.load(this.#board.control, Word.hasFailed) === 0)
      for (const { thread } of this.#threads) thread.release();
  }
}
