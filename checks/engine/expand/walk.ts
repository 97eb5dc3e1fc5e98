/**
 * The inner loop of successor generation: iterates over a state's memoised transition lists, and
 * appends the successors to the batch. It runs no protocol code and allocates nothing; a `Stepper`
 * handles memo misses.
 *
 * Comments such as `phase: hashing` assign lines to phases for the profile of `npm run bench`.
 *
 * There are two equivalent implementations: `walk-two.ts` for states of two 32-bit words, which
 * nearly all models have, and `walk-any.ts` for any width, and for traitors with signatures.
 */
import type { GateMemo } from "../memos/gate-memo.ts";
import type { Batch } from "../store/batch.ts";
import type { ListPool } from "../store/list-pool.ts";
import type { Store } from "../store/store.ts";
import type { Counters } from "./counters.ts";
import type { Stepper } from "./stepper.ts";

export interface Walk {
  /**
   * Expands the states `from..to - 1`. Returns the first unfinished state: `to`, unless a limit, a
   * pause or an overflow came first. The caller must retry or discard a half-expanded state.
   */
  readonly rows: (from: number, to: number) => number;
}

export interface WalkSources {
  readonly lists: {
    readonly pool: Pick<ListPool, "words" | "starts" | "firsts">;
    readonly firstForgeryPlace: number;
  };
  readonly gates: GateMemo;
  readonly store: Store;
  readonly batch: Batch;
  readonly counts: Counters;
  readonly stepper: Stepper;
  readonly pace: Pace;
}

/** Callbacks from the inner loop of successor generation. */
export interface Pace {
  /** Called for a quiescent state, which only faults can change. */
  readonly quiescent: (row: number) => void;
  /** Flushes the full batch of successors. Returns false if the search has to stop. */
  readonly flush: (row: number) => boolean;
  /**
   * Polls the clock and the limits. Also called within a state, since running rules may be slow.
   */
  readonly isInterrupted: () => boolean;
  /** Whether to pause after the current state. Set by `flush` and `isInterrupted`. */
  readonly shouldPause: boolean;
}

/** What an `Expander` needs of the threads that expand states ahead of it. */
export interface Lookahead {
  /**
   * Returns the end of the states from `row` on that the caller has to expand; `row` itself if it can
   * `take` that one. Calls ascend, and come between the expansions of two states.
   */
  ownUntil(row: number): number;
  /**
   * Appends to the batch the successors of some states from `row` on and below `to`, but for those
   * known to have no effect. Returns the next state; `row` itself if the batch is too full.
   */
  take(row: number, to: number, batch: Batch, pace: Pace): number;
  /**
   * Stops the threads, drops what was not taken, and adds their coverage counts to the caller's. Call
   * it before stored states or transition lists change in place.
   */
  recall(): void;
}
