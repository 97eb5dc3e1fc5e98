/** Evaluates all properties after every step of a trace. */
import { KINDS } from "../../model/kinds.ts";
import type { Claim } from "../../model/properties/claims.ts";
import { isDue, settles, type Snapshot } from "../../model/properties/evaluate.ts";
import type { Why } from "../../results/trace.ts";

/**
 * The `alwaysPossible` property that a trace violates, and the step at which its goal becomes
 * unreachable.
 */
export interface OutOfReach {
  readonly claim: Claim;
  /** The number of steps after which the property's goal is unreachable. */
  readonly since: number;
}

/**
 * Returns each property's truth value after every step. Omits `alwaysPossible` properties other
 * than the violated one, since a single trace cannot decide them.
 * @param snapshots the states that properties observe after 0, 1, 2, ... steps.
 */
export const truthsOf = (
  claims: readonly Claim[],
  snapshots: readonly Snapshot[],
  outOfReach?: OutOfReach,
): Why["truths"] =>
  claims.flatMap((claim) => {
    const { kind } = claim.property;
    const truth = (holds: readonly boolean[]) => [{ property: claim.name, kind, holds }];
    if (claim === outOfReach?.claim) return truth(snapshots.map((_, at) => at < outOfReach.since));
    if (kind === "alwaysPossible") return [];
    const { isWitness, asked } = KINDS[kind];
    if (asked === "run") return truth(pendingIn(snapshots, claim).map((isPending) => !isPending));
    // A witness (reachability property) is true where it is satisfied; any other property is true
    // unless violated.
    return truth(snapshots.map((now, at) => settles(now, claim, snapshots[at - 1]) === isWitness));
  });

/** Per state, whether a liveness property has been triggered and its goal is still pending. */
const pendingIn = (snapshots: readonly Snapshot[], claim: Claim): readonly boolean[] => {
  let isPending = false;
  return snapshots.map((snapshot, at) => {
    isPending = settles(snapshot, claim) && (isPending || isDue(snapshot, claim, at === 0));
    return isPending;
  });
};
