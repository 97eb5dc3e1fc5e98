/** A data-flow analysis of the votes that a node may hold in each location, over round classes. */
import { cached } from "../../../../base/collections.ts";
import {
  type FlowEvent,
  type FlowOutput,
  isOneVote,
  type VoteValue,
} from "../../flows/automaton.ts";
import { mayBetray } from "../../flows/parties.ts";
import type {
  FoldedAutomaton,
  FoldedEdge,
  FoldedLocation,
  FoldedModel,
  FoldedStep,
  MetCount,
  SourcedVote,
} from "../folded-automaton.ts";
import { hasExactRound, isExactData } from "../rounds/classes.ts";

const union = (masks: readonly bigint[]): bigint => masks.reduce((all, mask) => all | mask, 0n);

/** Completes the automaton, without the edges that need a message or a vote which cannot be there. */
export const withHoldings = (model: FoldedModel, all: readonly FoldedEdge[]): FoldedAutomaton => {
  const steps = [...new Set(all.map(({ step }) => step))];
  const votes = [...new Set(steps.flatMap(({ added }) => added.map(({ vote }) => vote)))];
  const bitOf = cached((vote: SourcedVote) => 1n << BigInt(votes.indexOf(vote)));
  const maskOfValue = cached((value: VoteValue) =>
    union(votes.filter((vote) => vote.value === value).map(bitOf)),
  );
  const maskOf = cached((values: readonly VoteValue[]) => union(values.map(maskOfValue)));
  const votesOf = cached((mask: bigint) => votes.filter((vote) => (mask & bitOf(vote)) !== 0n));
  const storedBy = cached(({ added }: FoldedStep) =>
    union(added.map(({ vote, isStored }) => (isStored ? bitOf(vote) : 0n))),
  );

  const held = new Map<FoldedLocation | null, bigint>([[null, 0n]]);
  const emitted = new Set<FlowOutput>();
  const mayOccur = (event: FlowEvent): boolean =>
    event.kind !== "message" ||
    mayBetray(event.from.party) ||
    emitted.has(model.alphabet.outputOf(event.from.party, event.message));
  const isPossible = ({ from, step }: FoldedEdge): boolean =>
    held.has(from) &&
    mayOccur(step.event) &&
    step.counts.every(
      ({ set, values, threshold }) =>
        !isOneVote(threshold) ||
        (set?.needed ? values.length > 0 : (held.get(from)! & maskOf(values)) !== 0n),
    );

  for (let hasGrown = true; hasGrown;) {
    const { size } = emitted;
    hasGrown = false;
    for (const edge of all) {
      if (!isPossible(edge)) continue;
      const { from, to, step } = edge;
      const after =
        (held.get(to) ?? 0n) | (held.get(from)! & ~maskOf(step.surelyDropped)) | storedBy(step);
      for (const output of step.outputs) emitted.add(output);
      hasGrown ||= after !== held.get(to) || emitted.size > size;
      held.set(to, after);
    }
  }
  const edges = all.filter(isPossible);

  // For each value, the other votes that a set may hold from the same node, or the same traitor.
  const companions = {
    nodes: new Map<VoteValue, bigint>(),
    traitors: new Map<VoteValue, bigint>(),
  };
  for (const [{ added }, taken] of Map.groupBy(edges, ({ step }) => step)) {
    const present = union([
      ...taken.map(({ from }) => held.get(from)!),
      ...added.map(({ vote }) => bitOf(vote)),
    ]);
    for (const {
      vote: { value },
      isOwn,
      beside,
    } of added) {
      const others =
        present & maskOf(beside) & ~(isExactData(value.contents) ? maskOfValue(value) : 0n);
      for (const table of isOwn ? [companions.nodes] : Object.values(companions))
        table.set(value, (table.get(value) ?? 0n) | others);
    }
  }

  const signedIn = cached(({ values }: MetCount): readonly SourcedVote[] =>
    values.flatMap((value) =>
      model.parties.map((party) => ({
        value,
        source: model.alphabet.outputOf(party, value.statement!),
        isCounted: hasExactRound(value.contents),
        isCopy: true,
      })),
    ),
  );
  return {
    ...model,
    edges,
    votesIn: (location, count) =>
      count.set?.needed
        ? signedIn(count)
        : votesOf((held.get(location)! & maskOf(count.values)) | union(count.added.map(bitOf))),
    // Nothing is added to an arriving certificate, whose signers are distinct.
    hasDistinct: (voters, among) => {
      const mask = union(among.map(({ value }) => maskOfValue(value)));
      return among.every(({ value }) => ((companions[voters].get(value) ?? 0n) & mask) === 0n);
    },
  };
};
