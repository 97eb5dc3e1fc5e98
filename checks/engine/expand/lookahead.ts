/** What an `Expander` needs of the threads that expand states ahead of it. */
import type { Batch } from "../store/batch.ts";
import type { Pace } from "./walk.ts";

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
