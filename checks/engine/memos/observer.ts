/** Callbacks of a search. An observer can end the search, but never affects what is explored. */
import type { Arrivals, Store } from "../store/store.ts";

export interface Observer {
  /**
   * Called with each batch of successors before it is stored, including visited states; self-loops
   * may be left out. If null, recent duplicates can be dropped early.
   */
  readonly stepping?: ((store: Store, arrivals: Arrivals) => void) | null;
  /**
   * Called after new states are stored, from `first` to the end of the store.
   * @param outside all states that violate the scenario's bounds, ascending.
   */
  found?(store: Store, first: number, outside: readonly number[]): void;
  /** Called for a quiescent state, which only faults can change. */
  quiescent?(store: Store, row: number): void;
  /**
   * Tells the observer to undo the callbacks made while expanding state `row` or later, when a
   * limit stops the search there.
   */
  retracted?(row: number): void;
  /** Whether the search may stop. The current BFS level is finished first. */
  readonly hasSeenEnough?: boolean;
}
