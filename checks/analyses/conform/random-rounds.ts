/**
 * Random Byzantine strategies for synchronous models. A traitor follows the protocol except for its
 * deviations: dropped, altered or added messages. Shrinking removes deviations, and so moves
 * towards honest behaviour.
 */
import * as fc from "fast-check";
import { initialOutcomes } from "../../model/initial.ts";
import type { Instance } from "../../model/instance.ts";
import { coalitionsOf } from "../../semantics/adversary/coalitions.ts";
import { forgeriesBy } from "../../semantics/adversary/signing.ts";
import { minRounds } from "../../semantics/rounds/run.ts";
import { type Implementation, resolveComparison } from "./implementation.ts";
import { differenceIn, hasDiverged, type RandomRun, shrinkDifference } from "./random-run.ts";
import {
  LockstepRounds,
  type RoundsStart,
  type LieSource,
  type LinkLie,
  type RoundLink,
} from "./rounds-run.ts";
import { emptyMemos, type ModelMemos } from "./sources.ts";

/** A change to the messages that one traitor sends to one loyal node in one round. */
interface Deviation {
  readonly round: number;
  /** The sender's index among the traitors, and the receiver's among the loyal nodes. */
  readonly from: number;
  readonly to: number;
  readonly change: "drop" | "alter" | "add";
  /** Picks the message to drop, alter or add, modulo the number of candidates. */
  readonly pick: number;
  /** Picks the replacement for an altered message, modulo the number of candidates. */
  readonly other: number;
}

interface RandomStrategy {
  readonly coalition: number;
  /** Per node, the index of its initial state. */
  readonly starts: readonly number[];
  readonly deviations: readonly Deviation[];
}

/**
 * The upper bound of the random numbers that pick a message for a traitor to drop, alter or add.
 * Normally larger than the number of candidates.
 */
const PICKS = 1 << 12;

export const randomRounds = (
  instance: Instance,
  implementation: Implementation,
): RandomRun<RandomStrategy> => {
  const outcomes = initialOutcomes(instance);
  const coalitions = coalitionsOf(instance);
  const setupOf = ({ coalition, starts }: RandomStrategy): RoundsStart => ({
    outcomes: outcomes.map((some, node) => some[starts[node]!]!),
    traitors: coalitions[coalition]!,
  });
  const runOf = (strategy: RandomStrategy, effective: Deviation[]): LockstepRounds => {
    const [sources, setup] = [emptyMemos(instance), setupOf(strategy)];
    const run = new LockstepRounds(sources, implementation.adapter, setup);
    run.play(liesOf(sources, setup, strategy.deviations, effective));
    return run;
  };
  return {
    valueOf: (steps) =>
      fc.record({
        coalition: fc.nat(coalitions.length - 1),
        starts: fc.tuple(...outcomes.map(({ length }) => fc.nat(length - 1))),
        deviations: deviationsOf(instance, steps),
      }),
    play: (strategy) => {
      const deviations: Deviation[] = [];
      const run = runOf(strategy, deviations);
      const effective = { ...strategy, deviations };
      return { cores: run.cores, effective, difference: () => differenceIn(run) };
    },
    explain: async (strategy) => {
      const run = await resolveComparison(implementation, () => runOf(strategy, []), hasDiverged);
      const { sources, found } = run.cores;
      const replay = (lies: readonly LinkLie[]): LockstepRounds => {
        const other = new LockstepRounds(sources, implementation.adapter, setupOf(strategy));
        other.play((link) => lies.filter((lie) => isOnLink(sources, lie, link)));
        return other;
      };
      return found && shrinkDifference(implementation, run.cores, replay, [run.taken]);
    },
  };
};

const deviationsOf = (instance: Instance, steps: number): fc.Arbitrary<readonly Deviation[]> => {
  const { nodes, traitors } = instance;
  if (traitors === 0) return fc.constant([]);
  const deviation = fc.record({
    round: fc.nat(Math.max(0, minRounds(instance) - 1)),
    from: fc.nat(traitors - 1),
    to: fc.nat(nodes.length - traitors - 1),
    change: fc.constantFrom("drop", "alter", "add"),
    pick: fc.nat(PICKS - 1),
    other: fc.nat(PICKS - 1),
  });
  return fc.array(deviation, { maxLength: steps, size: "max" });
};

/**
 * Converts random deviations into concrete lies (dropped, altered or added messages).
 * @param effective receives the deviations that actually change a message.
 */
const liesOf = (
  sources: ModelMemos,
  { traitors }: RoundsStart,
  deviations: readonly Deviation[],
  effective: Deviation[],
): LieSource => {
  const disloyal = [...traitors];
  const loyal = sources.instance.nodes.map(({ index }) => index).filter((at) => !traitors.has(at));
  return (link) =>
    deviations
      .filter(
        ({ round, from, to }) =>
          round === link.round && disloyal[from] === link.from && loyal[to] === link.to,
      )
      .map((deviation) => (said) => {
        const lie = lieOf(sources, traitors, link, said, deviation);
        if (lie !== null) effective.push(deviation);
        return lie;
      });
};

/**
 * Returns the dropped, altered or added message for a random deviation, or null if it has no
 * effect.
 */
const lieOf = (
  { instance, envelopes }: ModelMemos,
  traitors: ReadonlySet<number>,
  { round, from, to, signatures }: RoundLink,
  said: readonly number[],
  { change, pick, other }: Deviation,
): LinkLie | null => {
  const { receives } = instance.nodes[to]!;
  const menu = forgeriesBy(traitors, signatures, instance, instance.nodes[to]!);
  const number = ({ tag, payload }: (typeof menu)[number]): number =>
    envelopes.intern(from, to, tag, payload, round);
  const adding = (drop: number | null, add: number | undefined): LinkLie | null =>
    add === undefined || said.includes(add) ? null : { drop, add };
  if (change === "add")
    return menu.length === 0 ? null : adding(null, number(menu[pick % menu.length]!));
  const drop = said[pick % said.length];
  if (drop === undefined) return null;
  if (change === "drop") return { drop, add: null };
  const tag = envelopes.tag(drop);
  const slot = `${tag} ${receives[tag]!.slot.of(envelopes.payload(drop) as object)}`;
  const others = menu
    .filter((forgery) => forgery.slot === slot)
    .map(number)
    .filter((one) => !said.includes(one));
  return adding(drop, others[other % others.length]);
};

const isOnLink = (
  { envelopes }: ModelMemos,
  { drop, add }: LinkLie,
  { round, from, to }: RoundLink,
) => {
  const one = (drop ?? add)!;
  return (
    envelopes.round(one) === round &&
    envelopes.sender(one) === from &&
    envelopes.receiver(one) === to
  );
};
