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
  /** Changes whenever there is something new to do; idle workers wait on it. */
  bell: 6,
  /** Set to 1 when the search ends, and when a worker exits. */
  isClosed: 7,
  hasFailed: 8,
  /** The number of times that all threads were asked to collect garbage. */
  collections: 9,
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
  /** By part of the visited set: the number of states that it has, and 1 while a thread adds more. */
  readonly indexed: Int32Array;
  readonly locks: Int32Array;
  /** Including the main one. The visited set has as many parts. */
  readonly threads: number;
}

export const boardOf = (chunks: number, states: number, threads: number): Board => ({
  threads,
  indexed: sharedIntegers(threads),
  locks: sharedIntegers(threads),
  control: sharedIntegers(Object.keys(Word).length),
  offers: Array.from({ length: chunks }, () => ({
    status: sharedIntegers(1),
    chunk: chunkOf(states, SharedArrayBuffer),
  })),
});

/** Takes a chunk that is on offer. Returns false if it is not, or another thread was faster. */
export const claim = ({ status }: Offer, number: number, as: number): boolean =>
  Atomics.compareExchange(status, 0, number + 1, as) === number + 1;
