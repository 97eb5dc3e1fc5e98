/**
 * Checks liveness properties on a run in synchronous rounds, in the reference interpreter. No turn
 * can be postponed, and no state recurs, since rounds are numbered. So the only fair cycle is that a
 * run which has ended stays in its last state.
 */
import { distinctBy } from "../../base/collections.ts";
import { orders } from "../../base/combinatorics.ts";
import type { Instance } from "../../model/instance.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import { isTriggered, settles } from "../../model/properties/evaluate.ts";
import type { Counterexample } from "../../results/trace.ts";
import { strategyMessageOf, type StrategyPrefix } from "../adversary/strategy.ts";
import type { PropertySelection } from "../explanation/why.ts";
import { MAX_ROUNDS, RoundRun } from "../rounds/run.ts";
import { isFalseOn, type LivenessEnding, withLivenessEnding } from "./lasso-check.ts";
import { strategyReplayer } from "./round-counterexample.ts";

const UNREACHABLE_GOAL: LivenessEnding = { trap: { goesOn: [], wayOut: null } };
/** The most runs that are tried to reach the goal of an `alwaysPossible` property. */
const MAX_FUTURES = 5_000;
/** A longer inbox has more orders than that. */
const MAX_REORDERED = 6;

/**
 * Returns the counterexample if a run violates a liveness property, and null if it does not. Returns
 * undefined for an `alwaysPossible` property if the run has too many continuations.
 * @param isSearched whether a search has shown that none of these continuations reaches the goal.
 */
export const roundLivenessTrace = (
  instance: Instance,
  prefix: StrategyPrefix,
  selection: PropertySelection,
  isSearched = false,
): Counterexample | null | undefined => {
  const { property } = selection;
  const replayer = strategyReplayer(instance);
  const snapshots = replayer.snapshots(prefix);
  const explain = (ending: LivenessEnding) =>
    withLivenessEnding(replayer.traceOf(prefix), snapshots, selection, ending);

  const loop = snapshots.length - 1;
  const last = snapshots[loop]!;
  if (property.definition.kind !== "alwaysPossible") {
    if (isFalseOn(property, snapshots)) return explain({});
    return last.isQuiescent() && isFalseOn(property, snapshots, loop) ? explain({ loop }) : null;
  }

  if (!isTriggered(last, property, false)) return null;
  const isPossible = canReachGoal(instance, prefix, property);
  if (isPossible === true) return null;
  return isPossible === false || isSearched ? explain(UNREACHABLE_GOAL) : undefined;
};

/** Whether a run can go on to a goal while its traitors are silent; null if that is undecided. */
const canReachGoal = (
  instance: Instance,
  prefix: StrategyPrefix,
  property: CheckedProperty,
): boolean | null => {
  const futures = [prefix];
  for (const { strategy, turns } of futures) {
    const run = new RoundRun(instance, strategy).run(turns);
    if (!settles(run.snapshot, property)) return true;
    const { next, envelopes } = run;
    if (next === null) continue;

    const isLoyal = (envelope: number) => !strategy.traitors.includes(envelopes.sender(envelope));
    const inbox = instance.scenario.inboxOrder === "any" ? next.inbox.filter(isLoyal) : [];
    const isTooLong = turns > prefix.turns + MAX_ROUNDS * instance.nodes.length;
    if (futures.length > MAX_FUTURES || inbox.length > MAX_REORDERED || isTooLong) return null;

    const longer = orders(inbox).map((order): StrategyPrefix => {
      const said = [...strategy.said, ...order.map((sent) => strategyMessageOf(envelopes, sent))];
      return { strategy: { ...strategy, said, isInOrder: true }, turns: turns + 1 };
    });
    futures.push(...distinctBy(longer, (future) => resultOfLastTurn(instance, future)));
  }
  return false;
};

const resultOfLastTurn = (instance: Instance, { strategy, turns }: StrategyPrefix): string => {
  const run = new RoundRun(instance, strategy).run(turns);
  const { node, after, sends } = run.turns.at(-1)!;
  const sent = sends.map((envelope) => run.envelopes.key(envelope).join()).toSorted();
  return [instance.nodes[node]!.state.encode(after).join(), ...sent].join(" ");
};
