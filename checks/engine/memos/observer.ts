/** Callbacks of a search. An observer can end the search, but never affects what is explored. */
import type { Sharing } from "../../base/memory/sharing.ts";
import type { Layout } from "../store/layout.ts";
import type { CandidateStates, Store } from "../store/store.ts";

/** A memo that another thread can read: id of a state component -> id of what is observed of it. */
export interface SharedProjection {
  readonly column: number;
  readonly ids: Int32Array;
}

export interface Observer {
  /**
   * Called with transitions before their targets are stored, also into visited states. It gets at
   * least those that `shareSteps` asks for.
   */
  readonly stepping?: ((store: Store, arrivals: CandidateStates) => void) | null;
  /**
   * Says which transitions `stepping` needs: for each list of projections, the first between any two
   * different tuples of their values.
   */
  shareSteps?(layout: Layout, sharing: Sharing): readonly (readonly SharedProjection[])[];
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
