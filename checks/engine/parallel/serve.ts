/** The loop of a worker thread: claims chunks and parts of a rehash until the search ends. */
import { claim, rehashParts, Status, Word, type Board } from "./board.ts";
import { ChunkExpander } from "../chunks/chunk-expander.ts";
import type { MemoSnapshot } from "../chunks/snapshot.ts";

/** The first message of a search to a worker. All further ones are snapshots. */
export interface WorkerSetup {
  readonly board: Board;
  /** This worker's coverage counters. */
  readonly counts: Int32Array;
}

/** @param receive returns the next snapshot, which has been posted already. */
export const serve = (
  { board, counts }: WorkerSetup,
  receive: () => MemoSnapshot,
  collectGarbage: () => void,
): void => {
  const { control, offers, threads } = board;
  const load = (word: number): number => Atomics.load(control, word);
  let [received, recalls, next, collections] = [0, -1, 0, 0];
  let expander: ChunkExpander | undefined;

  /** The sizes are read first: a snapshot is posted before any size that needs it. */
  const catchUp = (): void => {
    for (;;) {
      const [states, lists, arcs] = [load(Word.states), load(Word.lists), load(Word.arcs)];
      const posted = load(Word.snapshots);
      if (received === posted) return expander?.admit({ states, lists, arcs });
      let snapshot = receive();
      while (++received < posted) snapshot = receive();
      if (snapshot.recalls === recalls) expander!.adopt(snapshot);
      else [expander, recalls, next] = [new ChunkExpander(snapshot), snapshot.recalls, 0];
    }
  };

  /** This thread allocates too little for V8 to release superseded arrays by itself. */
  const collectIfDue = (): void => {
    if (collections === load(Word.collections)) return;
    collections = load(Word.collections);
    catchUp();
    collectGarbage();
  };

  const rehash = (part: number): void => {
    catchUp();
    const { store } = expander!;
    store.visited.rehash(store, part, threads);
  };

  const expandNext = (): boolean => {
    catchUp();
    for (let number = Math.max(next, load(Word.first)); number < load(Word.end); number++) {
      const offer = offers[number % offers.length]!;
      if (!claim(offer, number, Status.claimed)) continue;
      catchUp();
      next = number + 1;
      // Only a worker that is well ahead has time for lookups.
      const isAhead = number - load(Word.first) >= 2 * threads;
      expander!.expand(offer.chunk, counts, isAhead ? "lookups" : "representatives");
      Atomics.store(offer.status, 0, Status.done);
      Atomics.notify(offer.status, 0);
      return true;
    }
    return false;
  };

  for (let bell = load(Word.bell); load(Word.isClosed) === 0; bell = load(Word.bell)) {
    rehashParts(board, rehash);
    collectIfDue();
    if (!expandNext()) Atomics.wait(control, Word.bell, bell);
  }
};
