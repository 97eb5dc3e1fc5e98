/** Finds the nodes that are to blame for a violation, or that meet a witness. */
import { InvalidModel } from "../../base/errors.ts";
import { askPredicate } from "../../model/ask.ts";
import { KINDS } from "../../model/kinds.ts";
import type { Claim } from "../../model/properties/claims.ts";
import {
  observedValues,
  predicateInput,
  type ObservedValue,
  type Snapshot,
} from "../../model/properties/evaluate.ts";
import { textOf } from "../../model/observed.ts";
import { watched, type ListReads } from "./watched-lists.ts";

/** The most earlier moments that the states of the other nodes are taken from. */
const MAX_MOMENTS = 200;

export interface Breakers {
  /**
   * Observations of the fewest nodes that settle the claim by themselves, as if there were no
   * others, and of the history. If even an empty observation settles it, and there is no history,
   * the claim is about all nodes (nobody leads, everybody has committed), and all are listed.
   */
  readonly nodes: readonly ObservedValue[];
  /**
   * Observations of the nodes on whose last steps the result depends: if the others went back to
   * their states at any earlier moment of the trace, the claim would still be settled. All votes
   * may be needed although one of them is wrong.
   */
  readonly needed: readonly ObservedValue[];
}

/**
 * Removes nodes greedily, last to first, as long as the predicate still gives the same answer. A
 * node is kept if without it the predicate throws, or reads a place in a list that is then empty.
 * @param snapshots what properties see after 0, 1, 2, ... steps.
 */
export const breakersOf = (claim: Claim, snapshots: readonly Snapshot[]): Breakers => {
  const { property } = claim;
  const { asked, isWitness } = KINDS[property.kind];
  const moments = snapshots.map((snapshot) => observedValues(snapshot, property.observation));
  const after = moments.at(-1)!;
  const isOfSteps = asked === "step" && moments.length > 1;
  const views = isOfSteps ? [moments.at(-2)!, after] : [after];
  const whole = answerTo(claim, views);
  const isSettled = (shown: readonly (readonly ObservedValue[])[]): boolean => {
    const { answer, overrun } = answerTo(claim, shown);
    return answer === isWitness && [...overrun].every((role) => whole.overrun.has(role));
  };
  const isSettledWithout = (kept: ReadonlySet<number>): boolean =>
    isSettled(views.map((view) => view.filter((_, place) => kept.has(place))));
  const isSettledBefore = (kept: ReadonlySet<number>): boolean =>
    differentMoments(moments, kept).every((moment) =>
      isSettled(
        views.map((view) => view.map((one, place) => (kept.has(place) ? one : moment[place]!))),
      ),
    );
  const fewest = fewestOf(after, isSettledWithout);
  const needed = fewestOf(after, (kept) => isSettledWithout(kept) && isSettledBefore(kept));
  // A goal that is never reached is missed by the roles that it reads, also if it needs no node.
  const isAwaited = ({ name }: ObservedValue): boolean =>
    asked === "run" && whole.read.has(name) && !fewest.some((one) => one.name === name);
  const nodes = after.filter((one) => fewest.includes(one) || isAwaited(one));
  return {
    nodes: nodes.length === 0 ? after : nodes,
    needed: needed.length === 0 ? after : needed,
  };
};

const fewestOf = (
  after: readonly ObservedValue[],
  isSettledBy: (kept: ReadonlySet<number>) => boolean,
): readonly ObservedValue[] => {
  let kept: readonly number[] = [...after.keys()];
  for (const place of kept.toReversed()) {
    const others = kept.filter((other) => other !== place);
    if (after[place]!.node !== null && isSettledBy(new Set(others))) kept = others;
  }
  return kept.map((place) => after[place]!);
};

/** Moments at which the removed nodes had distinct states. */
const differentMoments = (
  moments: readonly (readonly ObservedValue[])[],
  kept: ReadonlySet<number>,
): readonly (readonly ObservedValue[])[] => {
  const found = new Map<string, readonly ObservedValue[]>();
  for (const moment of moments) {
    const key = textOf(moment.flatMap(({ value }, at) => (kept.has(at) ? [] : [value])));
    if (!found.has(key)) found.set(key, moment);
    if (found.size === MAX_MOMENTS) break;
  }
  return [...found.values()];
};

/**
 * Calls the predicate, and records what it reads. The answer is null if it throws, since it may
 * rely on nodes that are left out.
 */
const answerTo = (
  { name, property }: Claim,
  views: readonly (readonly ObservedValue[])[],
): ListReads & { readonly answer: boolean | null } => {
  const reads: ListReads = { read: new Set(), overrun: new Set() };
  const inputs = views.map((observed) => predicateInput(property.observation, observed));
  const holds = (...seen: readonly object[]): boolean =>
    property.holds(...seen.map((input) => watched(input, reads)));
  try {
    return { ...reads, answer: askPredicate(holds, inputs, `property ${name}`) };
  } catch (error) {
    if (error instanceof InvalidModel) return { ...reads, answer: null };
    throw error;
  }
};
