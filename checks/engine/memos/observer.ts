/** Callbacks of a search. An observer can end the search, but never affects what is explored. */
import type { Sharing } from "../../base/memory/sharing.ts";
import type { Layout } from "../store/layout.ts";
import type { CandidateStates, Store } from "../store/store.ts";

/** A memo that another thread can read: id of a state component -> id of what is observed of it. */
export interface SharedProjection {
  readonly column: number;
  readonly ids: Int32Array;
}

/** What an observer reads, as lists of projections. A list becomes empty once it is no longer read. */
export interface ObservedMemos {
  /** `stepping` needs the first transition between any two different tuples of a list's values. */
  readonly steps: readonly (readonly SharedProjection[])[];
  /** A state is familiar if, for each list, an earlier one has the same tuple. */
  readonly states: readonly (readonly SharedProjection[])[];
}

export interface Observer {
  /**
   * Called with transitions before their targets are stored, also into visited states. It gets at
   * least those that `share` asks for.
   */
  readonly stepping?: ((store: Store, arrivals: CandidateStates) => void) | null;
  share?(layout: Layout, sharing: Sharing): ObservedMemos;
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
