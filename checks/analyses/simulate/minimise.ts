/** Minimises counterexamples found by random simulation. */
import type { Action } from "../../semantics/actions.ts";
import { ddmin } from "../../base/ddmin.ts";
import { isViolation, type CheckedProperty } from "../../model/properties/checked-property.ts";
import type { StateChecker } from "../../engine/evaluation/state-checker.ts";
import type { LivenessChecker } from "./liveness.ts";
import { shrinkCandidates } from "./shrink.ts";
import { withMergedElapses } from "./timing.ts";
import { sameAction, walk, type PickMove, type StopWhen } from "./walk.ts";
import type { WalkedPath, PathWalker } from "./walker.ts";

/**
 * Shrinks a violating path until it is 1-minimal: removing any one action (in synchronous models,
 * any one lie or the last step) loses the violation.
 */
export const minimised = (
  walker: PathWalker,
  stateChecker: StateChecker,
  path: WalkedPath,
  property: CheckedProperty,
): WalkedPath =>
  walker.instance.inRounds
    ? withFewerLies(walker, stateChecker, path, property)
    : withFewerActions(walker, path, (picks) => {
        let isViolated = false;
        const taken = walk(walker, stateChecker, { initial: path.initial, picks }, (moment) => {
          isViolated = stateChecker.settled(moment).includes(property);
          return isViolated;
        });
        return isViolated ? taken : null;
      });

/**
 * Shrinks a liveness counterexample until it is 1-minimal, rejecting candidates that violate a
 * safety property.
 */
export const minimisedForLiveness = (
  walker: PathWalker,
  stateChecker: StateChecker,
  path: WalkedPath,
  checker: LivenessChecker,
): WalkedPath =>
  withFewerActions(walker, path, (picks) => {
    let isUnsafe = false;
    const taken = walk(walker, stateChecker, { initial: path.initial, picks }, (moment) => {
      isUnsafe = stateChecker.settled(moment).some((one) => one.decides && isViolation(one));
      return isUnsafe;
    });
    return isUnsafe ? null : checker.violatingPrefix(taken);
  });

const withFewerLies = (
  walker: PathWalker,
  stateChecker: StateChecker,
  path: WalkedPath,
  property: CheckedProperty,
): WalkedPath => {
  let isViolated = false;
  const stopWhen: StopWhen = (moment) =>
    (isViolated = stateChecker.settled(moment).includes(property));
  for (const shorter of shrinkCandidates(walker, stateChecker, path, stopWhen))
    if (isViolated) return withFewerLies(walker, stateChecker, shorter, property);
  return path;
};

/**
 * Minimises a path by delta debugging (ddmin), and by merging its elapses.
 * @param play executes the chosen actions that are enabled, up to the violation; returns null if
 * there is none.
 */
const withFewerActions = (
  walker: PathWalker,
  path: WalkedPath,
  play: (picks: readonly PickMove[]) => WalkedPath | null,
): WalkedPath => {
  const violating = (actions: readonly Action[]) =>
    play(actions.map((action) => sameAction(walker, action)));
  const shortest = ddmin(path.actions, (actions) => violating(actions)?.actions ?? null);
  const shrunk = violating(shortest) ?? path;
  for (const moves of withMergedElapses(shrunk.moves)) {
    const merged = violating(moves.map(({ action }) => action));
    if (merged !== null) return withFewerActions(walker, merged, play);
  }
  return shrunk;
};
