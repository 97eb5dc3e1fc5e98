/** The shared memory through which the main thread hands out work: control words, and a ring of chunks. */
import { sharedIntegers } from "../../base/memory/sharing.ts";
import { type Chunk, chunkOf } from "../chunks/chunk.ts";

/** The indices of the control words, which are accessed atomically. */
export const Word = {
  /** The number of snapshots posted. */
  snapshots: 0,
  /** How many states, words of transition lists and words of arcs the workers may read. */
  states: 1,
  lists: 2,
  arcs: 3,
  /** Workers may claim the chunks numbered from `first` to before `end`. */
  first: 4,
  end: 5,
  /** The parts of the visited set that no thread has begun to rehash, and that none has finished. */
  partsLeft: 6,
  partsUnfinished: 7,
  /** Changes whenever there is something new to do; idle workers wait on it. */
  bell: 8,
  /** Set to 1 when the search ends, and when a worker exits. */
  isClosed: 9,
  hasFailed: 10,
  /** The number of times that all threads were asked to collect garbage. */
  collections: 11,
} as const;

/** The status of a chunk, unless it is on offer: then it is the chunk's number + 1. */
export const Status = { free: 0, claimed: -1, done: -2 } as const;

export interface Offer {
  /** One word; see `Status`. */
  readonly status: Int32Array;
  readonly chunk: Chunk;
}

export interface Board {
  readonly control: Int32Array;
  /** Chunk `k` of a plan is at `k % offers.length`. */
  readonly offers: readonly Offer[];
  /** Including the main one. The visited set is rehashed in as many parts. */
  readonly threads: number;
}

export const boardOf = (chunks: number, states: number, threads: number): Board => ({
  threads,
  control: sharedIntegers(Object.keys(Word).length),
  offers: Array.from({ length: chunks }, () => ({
    status: sharedIntegers(1),
    chunk: chunkOf(states, SharedArrayBuffer),
  })),
});

/** Takes a chunk that is on offer. Returns false if it is not, or another thread was faster. */
export const claim = ({ status }: Offer, number: number, as: number): boolean =>
  Atomics.compareExchange(status, 0, number + 1, as) === number + 1;

/** Rehashes parts of the visited set until none is left. */
export const rehashParts = ({ control }: Board, rehash: (part: number) => void): void => {
  for (let left; (left = Atomics.load(control, Word.partsLeft)) > 0;) {
    if (Atomics.compareExchange(control, Word.partsLeft, left, left - 1) !== left) continue;
    rehash(left - 1);
    Atomics.sub(control, Word.partsUnfinished, 1);
    Atomics.notify(control, Word.partsUnfinished);
  }
};
