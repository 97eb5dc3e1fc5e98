/**
 * The callbacks through which other code takes part in `Search.run`. They serve checkpoints,
 * partial-order reduction, and the check of liveness on a still incomplete graph, so that the
 * search need not know about any of these.
 */

/**
 * A moment between the expansions of two states, at which a search can be saved:
 * - `started`: the initial states, or the states of a checkpoint, are stored;
 * - `slice-ended`: a time slice or a BFS level has ended, or a limit was reached;
 * - `depth-limit`: the last level is about to be expanded, without storing its successors;
 * - `finished`: the search has ended without reaching a limit.
 */
export type SafePoint = "started" | "slice-ended" | "depth-limit" | "finished";

export interface SearchHooks {
  /**
   * Called whenever the number of expanded states is a power of two, with all their successors
   * stored. It may read the state graph, and ends the search by returning true. The calls depend on
   * counts alone, so they come at the same states on every machine and after a resume.
   */
  readonly atDoubling?: () => Promise<boolean>;
  /** If this is set, the search continues from a checkpoint instead of storing initial states. */
  readonly resume?: {
    /** Puts the checkpoint's states into the search's empty store. */
    readonly restoreStates: () => Promise<void>;
    /**
     * Throws if a checkpoint's states do not agree with the model. It is called once they are
     * restored, and the search has computed the model's initial states.
     */
    readonly validateStates: () => void;
  };
  readonly atSafePoint?: (point: SafePoint) => void;
  /**
   * Polled after a limit is reached, to ask for time to finish the state that is being expanded, so
   * that the search can still be saved. The first call starts this grace period. The search goes on
   * while the result is true.
   */
  readonly requestGracePeriod?: () => boolean;
}

/** Adds a test that runs after the hook `atDoubling`, and that ends the search by throwing. */
export const withTestAtDoubling = (
  hooks: SearchHooks,
  test: () => void | Promise<void>,
): SearchHooks => ({
  ...hooks,
  atDoubling: async () => {
    if ((await hooks.atDoubling?.()) === true) return true;
    await test();
    return false;
  },
});
