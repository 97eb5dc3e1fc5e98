/** Callbacks of a search. An observer can end the search, but never affects what is explored. */
import type { Arrivals, Store } from "../store/store.ts";

export interface Observer {
  /**
   * Called before successors are stored, including those already known. Null if it is not needed:
   * then recent duplicates can be dropped early.
   */
  readonly stepping?: ((store: Store, arrivals: Arrivals) => void) | null;
  /**
   * Called when the rows from `first` to the end of the store are new.
   * @param outside all rows that violate the scenario's bounds, ascending.
   */
  found?(store: Store, first: number, outside: readonly number[]): void;
  /** Called for a row in which no action but a fault changes anything. */
  quiescent?(store: Store, row: number): void;
  /** Voids all calls about expanding `row` or later ones: a limit ended the search before them. */
  retracted?(row: number): void;
  /** Whether the search may end. The current level is finished first. */
  readonly hasSeenEnough?: boolean;
}
