/** Minimises the path to a violation that was found at random. */
import type { Action } from "../../semantics/actions.ts";
import { minimal } from "../../base/ddmin.ts";
import { isViolation, type Claim } from "../../model/properties/claims.ts";
import type { StateJudge } from "../../engine/evaluation/state-judge.ts";
import type { LivenessChecker } from "./liveness.ts";
import { shrinkCandidates } from "./shrink.ts";
import { sameAction, walk, type PickMove, type StopWhen } from "./walk.ts";
import type { WalkedPath, Walker } from "./walker.ts";

/**
 * A smaller path that violates the claim too. It is locally minimal: without any one of its actions
 * there is no violation. In rounds that holds for each lie, and for the last turn.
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

/** Like `minimised`, for a liveness property. The path violates no safety property on its way. */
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

/** @param play runs the picks that are enabled, up to the violation; null if there is none. */
const withFewerActions = (
  path: WalkedPath,
  play: (picks: readonly PickMove[]) => WalkedPath | null,
): WalkedPath => {
  const violating = (actions: readonly Action[]) => play(actions.map(sameAction));
  const least = minimal(path.actions, (actions) => violating(actions)?.actions ?? null);
  return violating(least) ?? path;
};
