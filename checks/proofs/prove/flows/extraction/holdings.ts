/**
 * A data-flow analysis of which votes a node may hold in each location, and from which messages
 * they stem. For example, Paxos's proposer stores a promise without its ballot, but empties the set
 * for each new ballot. So in ballot 3, the set holds only votes from `Promise` messages for ballot 3.
 *
 * The same fixpoint removes the steps that need a message or a vote that cannot be there.
 */
import { cached } from "../../../../base/collections.ts";
import {
  type FlowAutomaton,
  type FlowLocation,
  type FlowStep,
  isOneVote,
  type FlowOutput,
  type VoteValue,
} from "../automaton.ts";
import { mayBetray } from "../parties.ts";

type Holdings = Pick<FlowAutomaton, "locations" | "steps" | "sourcesAt" | "areExclusive">;

export const analyseHoldings = (
  all: readonly FlowStep[],
  outputOf: FlowAutomaton["outputOf"],
): Holdings => {
  // Each pair of a value and a source is one bit.
  const bits = new Map<VoteValue, Map<FlowOutput, bigint>>();
  let count = 0n;
  for (const { value, source } of all.flatMap(({ added }) => added))
    bits
      .getOrInsertComputed(value, () => new Map())
      .getOrInsertComputed(source, () => 1n << count++);
  const maskOfValue = cached((value: VoteValue) => union(bits.get(value)?.values() ?? []));
  const maskOf = cached((values: readonly VoteValue[]) => union(values.map(maskOfValue)));

  const held = new Map<FlowLocation | null, bigint>([[null, 0n]]);
  const emitted = new Set<FlowOutput>();
  const isPossible = ({ event, tests }: FlowStep, votes: bigint): boolean =>
    (event.kind !== "message" ||
      mayBetray(event.from.party) ||
      emitted.has(outputOf(event.from.party, event.message))) &&
    tests.every(({ set, values, threshold, isMet }) => {
      if (!isMet || !isOneVote(threshold)) return true;
      return set?.needed ? values.length > 0 : (votes & maskOf(values)) !== 0n;
    });

  const possible = new Set<FlowStep>();
  for (let hasGrown = true; hasGrown;) {
    hasGrown = false;
    for (const step of all) {
      const before = held.get(step.from);
      if (before === undefined || !(possible.has(step) || isPossible(step, before))) continue;
      const stored = step.added.map(({ value, source, isStored }) =>
        isStored ? bits.get(value)!.get(source)! : 0n,
      );
      const after = (held.get(step.to) ?? 0n) | (before & ~maskOf(step.dropped)) | union(stored);
      hasGrown ||= after !== held.get(step.to) || !possible.has(step);
      held.set(step.to, after);
      possible.add(step);
      for (const output of step.outputs) emitted.add(output);
    }
  }

  // The pairs of values for which a set may hold votes of one traitor at the same time.
  const companions = new Map<VoteValue, Set<VoteValue>>();
  for (const { from, added } of possible)
    for (const { value, by, beside } of added)
      for (const other of by === "self" ? [] : beside)
        if (
          (held.get(from)! & maskOfValue(other)) !== 0n ||
          added.some((vote) => vote.value === other)
        )
          companions.getOrInsertComputed(value, () => new Set()).add(other);

  return {
    locations: [...held.keys()].filter((location) => location !== null),
    steps: all.filter((step) => possible.has(step)),
    sourcesAt: (location, value) =>
      [...(bits.get(value) ?? [])].flatMap(([source, bit]) =>
        (held.get(location)! & bit) === 0n ? [] : [source],
      ),
    areExclusive: (values) =>
      values.every(
        (value) =>
          !companions.has(value) || !values.some((other) => companions.get(value)!.has(other)),
      ),
  };
};

const union = (masks: Iterable<bigint>): bigint => [...masks].reduce((all, mask) => all | mask, 0n);
