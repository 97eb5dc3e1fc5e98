/**
 * Lets all threads insert stored states into the visited set. It is partitioned by hash, and one thread
 * at a time brings a part up to date, so that no slot has two writers.
 */
import { NO_HORIZON } from "../store/batch.ts";
import type { Store } from "../store/store.ts";
import type { Board } from "./board.ts";

/**
 * Whether all threads insert, or only share a rehash. Inserting apart from the lookup costs each state
 * a second cache miss, which makes two threads a tenth slower.
 */
export const insertsOnAll = ({ threads }: Board): boolean => threads > 2;

/** Returns the number of states that all parts have. */
export const horizonOf = ({ indexed }: Board): number => {
  let least = Atomics.load(indexed, 0);
  for (let part = 1; part < indexed.length; part++)
    least = Math.min(least, Atomics.load(indexed, part));
  return least;
};

/**
 * Inserts the states that a part lacks, unless another thread is at it. A part that has none is
 * cleared first.
 * @param current returns the store as it is after the part's progress was read.
 */
export const indexPart = (board: Board, part: number, current: () => Store): void => {
  const { indexed, locks } = board;
  if (Atomics.compareExchange(locks, part, 0, 1) !== 0) return;
  const from = Atomics.load(indexed, part);
  const store = current();
  if (from < store.size) {
    store.visited.index(store, from, part, indexed.length);
    // If the main thread inserts the later states itself, no other may ever find one missing.
    Atomics.store(indexed, part, insertsOnAll(board) ? store.size : NO_HORIZON);
  }
  Atomics.store(locks, part, 0);
  Atomics.notify(locks, part);
};
