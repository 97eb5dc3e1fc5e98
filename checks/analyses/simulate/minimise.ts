/** Minimises counterexamples found by random simulation. */
import type { Action } from "../../semantics/actions.ts";
import { minimal } from "../../base/ddmin.ts";
import { isViolation, type Claim } from "../../model/properties/claims.ts";
import type { StateJudge } from "../../engine/evaluation/state-judge.ts";
import type { LivenessChecker } from "./liveness.ts";
import { shrinkCandidates } from "./shrink.ts";
import { sameAction, walk, type PickMove, type StopWhen } from "./walk.ts";
import type { WalkedPath, Walker } from "./walker.ts";

/**
 * Shrinks a violating path until it is 1-minimal: removing any one action (in synchronous models,
 * any one lie or the last turn) loses the violation.
 */
export const minimised = (
  walker: Walker,
  judging: StateJudge,
  path: WalkedPath,
  claim: Claim,
): WalkedPath =>
  walker.instance.inRounds
    ? withFewerLies(walker, judging, path, claim)
    : withFewerActions(path, (picks) => {
        let isViolated = false;
        const taken = walk(walker, judging, { initial: path.initial, picks }, (moment) => {
          isViolated = judging.settled(moment).includes(claim);
          return isViolated;
        });
        return isViolated ? taken : null;
      });

/**
 * Shrinks a liveness counterexample until it is 1-minimal, rejecting candidates that violate a
 * safety property.
 */
export const minimisedForLiveness = (
  walker: Walker,
  judging: StateJudge,
  path: WalkedPath,
  checker: LivenessChecker,
): WalkedPath =>
  withFewerActions(path, (picks) => {
    let isUnsafe = false;
    const taken = walk(walker, judging, { initial: path.initial, picks }, (moment) => {
      isUnsafe = judging.settled(moment).some((one) => one.decides && isViolation(one));
      return isUnsafe;
    });
    return isUnsafe ? null : checker.violatingPrefix(taken);
  });

const withFewerLies = (
  walker: Walker,
  judging: StateJudge,
  path: WalkedPath,
  claim: Claim,
): WalkedPath => {
  let isViolated = false;
  const stopWhen: StopWhen = (moment) => (isViolated = judging.settled(moment).includes(claim));
  for (const shorter of shrinkCandidates(walker, judging, path, stopWhen))
    if (isViolated) return withFewerLies(walker, judging, shorter, claim);
  return path;
};

/**
 * Minimises a path by delta debugging (ddmin).
 * @param play executes the enabled picks up to the violation; returns null if there is none.
 */
const withFewerActions = (
  path: WalkedPath,
  play: (picks: readonly PickMove[]) => WalkedPath | null,
): WalkedPath => {
  const violating = (actions: readonly Action[]) => play(actions.map(sameAction));
  const least = minimal(path.actions, (actions) => violating(actions)?.actions ?? null);
  return violating(least) ?? path;
};
