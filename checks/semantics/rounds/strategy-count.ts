/**
 * Counts the adversary strategies that a search will cover, before it starts. A run without
 * traitors shows which messages are expected, and a traitor can choose any content for each of its
 * own.
 */
import { combinations } from "../../base/combinatorics.ts";
import { loyalRun } from "./run.ts";
import { initialOutcomes } from "../../model/initial.ts";
import type { Instance } from "../../model/instance.ts";
import { domainOf } from "../../model/schema/domain.ts";
import { coalitionsOf } from "../adversary/coalitions.ts";

/**
 * Returns the number of adversary strategies, summed over all sets of traitors and initial states;
 * null if the run without traitors does not terminate.
 */
export const countStrategies = (instance: Instance): number | null => {
  const choices = initialOutcomes(instance);
  const coalitions = coalitionsOf(instance);
  let sum = 0;
  for (const chosen of combinations(choices.map((some) => [...some.keys()]))) {
    const outcomes = choices.map((some, node) => some[chosen[node]!]!);
    const { hasEnded, turns, envelopes } = loyalRun(instance, outcomes);
    if (!hasEnded) return null;
    // Each message of the run, and the number of values that a traitor could send instead.
    const spoken = turns.flatMap(({ node: to, heard }) =>
      heard.map(({ from, envelope }) => {
        const { contents } = envelopes.type(envelope!).slot;
        return { from, to, values: domainOf(contents, instance.setting.everyone).length };
      }),
    );
    for (const traitors of coalitions) {
      // A Byzantine node's own initial state is not part of its strategy, so count only its first
      // possible initial state.
      if ([...traitors].some((node) => chosen[node] !== 0)) continue;
      const open = spoken.filter(({ from, to }) => traitors.has(from) && !traitors.has(to));
      sum += open.reduce((product, { values }) => product * values, 1);
    }
  }
  return sum;
};
