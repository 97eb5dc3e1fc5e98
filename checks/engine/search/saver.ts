/** What a search and the writer of its checkpoints know of each other. */
import type { Layout } from "../store/layout.ts";

/** How far a search has come. No state is half expanded, and no successor waits to be stored. */
export interface Position {
  readonly layout: Layout;
  /** The number of transitions generated from expanded states. */
  readonly generated: number;
  /** The index of the first state of each BFS level, up to the one that is being expanded. */
  readonly levels: readonly number[];
  /** The index after the last state of that level. */
  readonly levelEnd: number;
  readonly expanded: number;
  readonly seconds: number;
}

export interface Saver {
  /** Whether the search was restored from a checkpoint, apart from its states. */
  readonly isResumed: boolean;
  /** Stores the states of that checkpoint. @throws UsageError */
  restoreStates(): Promise<void>;
  /** Whether it is time for the next checkpoint. */
  readonly isDue: boolean;
  /** Polled after a limit is reached: whether there is still time to finish the current state. */
  mayFinishState(): boolean;
  /** @param isFinished whether the search has ended, and not at a limit. @throws UsageError */
  save(position: Position, isFinished: boolean): void;
  /** Compares a restored search with the model, once its initial states are known. @throws UsageError */
  verify(): void;
}
