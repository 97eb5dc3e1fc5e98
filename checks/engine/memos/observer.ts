/** Callbacks of a search. An observer can end the search, but never affects what is explored. */
import type { CandidateStates, Store } from "../store/store.ts";

/** A memo that another thread can read: id of a state component -> id of what is observed of it. */
export interface SharedProjection {
  readonly column: number;
  readonly ids: Int32Array;
}

export interface Observer {
  /**
   * Called with each batch of successors before it is stored, including visited states; self-loops
   * may be left out. If null, recent duplicates can be dropped early.
   */
  readonly stepping?: ((store: Store, arrivals: CandidateStates) => void) | null;
  /**
   * Lets worker threads withhold transitions from `stepping`. For each list of projections, it needs
   * only the first transition between any two different tuples of their values.
   */
  shareSteps?(): readonly (readonly SharedProjection[])[];
  /**
   * Called after new states are stored, from `first` to the end of the store.
   * @param outside all states that violate the scenario's bounds, ascending.
   */
  found?(store: Store, first: number, outside: readonly number[]): void;
  /** Called when the store holds the initial states; not if the search continues a trace. */
  started?(store: Store): void;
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
