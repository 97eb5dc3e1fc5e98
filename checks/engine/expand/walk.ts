/**
 * The inner loop: walks the transition lists of a row's cells, and appends the successors to the
 * batch. It runs no protocol code and allocates nothing; the stepper derives what is missing.
 *
 * Comments such as `phase: hashing` tell `npm run bench` what a line is for.
 *
 * There are two copies with equal behaviour: `walk-two.ts` for states of two 32-bit words, which
 * nearly all models have, and `walk-any.ts` for any width, and for traitors who sign.
 */
import type { Batch } from "../store/batch.ts";
import type { RowCounts } from "./row-counts.ts";
import type { RowStepper } from "./row-stepper.ts";
import type { Store } from "../store/store.ts";
import type { TransitionMemo } from "../transitions/transitions.ts";

export interface Walk {
  /**
   * Expands the rows `from..to - 1`. Returns the first row that is not finished: `to`, unless a
   * limit, a pause or an overflow came first. If that row was abandoned half-way, the caller has to
   * expand it again, or to discard it.
   */
  readonly rows: (from: number, to: number) => number;
}

export interface WalkSources {
  readonly lists: TransitionMemo;
  readonly store: Store;
  readonly batch: Batch;
  readonly counts: RowCounts;
  readonly stepper: RowStepper;
  readonly pace: Pace;
}

/** Callbacks of the inner loop. */
export interface Pace {
  /** Called for a row in which no action but a fault changes anything. */
  readonly quiescent: (row: number) => void;
  /** Stores the full batch, in the middle of a row. False if the search has to stop. */
  readonly flush: (row: number) => boolean;
  /** Checks clock and limits. Called inside a row too, since deriving a list may take long. */
  readonly isInterrupted: () => boolean;
  /** Whether to pause at the end of the row. `flush` and `isInterrupted` set it. */
  readonly shouldPause: boolean;
}
