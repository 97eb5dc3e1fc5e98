/**
 * Random Byzantine strategies for conformance tests of synchronous models. A traitor follows the
 * protocol except for its deviations: dropped, altered or added messages. Shrinking removes
 * deviations, and so moves towards honest behaviour. When a run has ended, the traitors may wait for
 * a round in which a loyal node listens to them, as they do in a search.
 */
import * as fc from "fast-check";
import type { Instance } from "../model/instance.ts";
import { forgeriesBy } from "../semantics/adversary/signing.ts";
import { minRounds } from "../semantics/rounds/run.ts";
import { Comparer } from "./comparer.ts";
import type { Implementation } from "./implementation.ts";
import type { RunStart } from "./lockstep.ts";
import { type RandomRun, type RandomStart, randomStartsOf } from "./random-run.ts";
import { type LieSource, type LinkLie, LockstepRounds, type RoundLink } from "./lockstep-rounds.ts";
import { emptyMemos, type ModelMemos } from "./model-memos.ts";

/** A change to the messages that one traitor sends to one loyal node in one round. */
interface Deviation {
  readonly round: number;
  /** The sender's index among the traitors. */
  readonly from: number;
  /** The receiver's index among the loyal nodes. */
  readonly to: number;
  readonly change: "drop" | "alter" | "add";
  /** Picks the message to drop, alter or add, modulo the number of candidates. */
  readonly pick: number;
  /**
   * For `alter`, a random index that selects the forged message which the traitor sends instead. It
   * is taken modulo the number of possible replacements.
   */
  readonly other: number;
}

interface RandomStrategy extends RandomStart {
  readonly deviations: readonly Deviation[];
  /** For each time that the traitors wait, their deviations. Round 0 is then the awaited round. */
  readonly waits: readonly (readonly Deviation[])[];
}

/** The most times that the traitors wait in one run. */
const MAX_WAITS = 8;

/**
 * The upper bound of the random index that selects which message a traitor drops, alters or adds.
 * The index is taken modulo the number of possible messages, which is normally smaller.
 */
const PICKS = 1 << 12;

export const randomRounds = (
  instance: Instance,
  { adapter }: Implementation,
): RandomRun<RandomStrategy> => {
  const { coalitions, starts, chosen } = randomStartsOf(instance);
  const coalition = fc.nat(coalitions - 1);
  return {
    arbitraryOf: (steps) =>
      fc.record({
        coalition,
        starts,
        deviations: deviationsOf(instance, steps),
        waits: fc.array(deviationsOf(instance, Math.ceil(steps / MAX_WAITS)), {
          maxLength: MAX_WAITS,
        }),
      }),
    play: (strategy) => {
      const memos = emptyMemos(instance);
      const start = chosen(strategy);
      const run = new LockstepRounds(new Comparer(memos, adapter), start);
      const playFrom = (round: number, given: readonly Deviation[]): readonly Deviation[] => {
        const effective: Deviation[] = [];
        run.play(liesOf(memos, start, round, given, effective), round);
        return effective;
      };

      const deviations = playFrom(0, strategy.deviations);
      const waits: (readonly Deviation[])[] = [];
      for (const late of strategy.waits) {
        const round = run.awaitableRound;
        if (round === null) break;
        waits.push(playFrom(round, late));
      }
      return { run, effective: { ...strategy, deviations, waits } };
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
 * @param firstRound the round from which the deviations count theirs.
 * @param effective receives the deviations that actually change a message.
 */
const liesOf = (
  memos: ModelMemos,
  { traitors: traitorList }: RunStart,
  firstRound: number,
  deviations: readonly Deviation[],
  effective: Deviation[],
): LieSource => {
  const traitors = new Set(traitorList);
  const loyal = memos.instance.nodes.map(({ index }) => index).filter((at) => !traitors.has(at));
  return (link) =>
    deviations
      .filter(
        ({ round, from, to }) =>
          firstRound + round === link.round &&
          traitorList[from] === link.from &&
          loyal[to] === link.to,
      )
      .map((deviation) => (messages) => {
        const lie = lieOf(memos, traitors, link, messages, deviation);
        if (lie !== null) effective.push(deviation);
        return lie;
      });
};

/**
 * Turns a randomly drawn change of a traitor's messages into the ids of the message to `drop` and
 * the message to `add`. Altering a message does both. Returns null if nothing would change.
 */
const lieOf = (
  { instance, envelopes }: ModelMemos,
  traitors: ReadonlySet<number>,
  { round, from, to, signatures }: RoundLink,
  messages: readonly number[],
  { change, pick, other }: Deviation,
): LinkLie | null => {
  const { receives } = instance.nodes[to]!;
  const menu = forgeriesBy(traitors, signatures, instance, instance.nodes[to]!);
  const intern = ({ tag, payload }: (typeof menu)[number]): number =>
    envelopes.intern(from, to, tag, payload, round);
  const lieThatAdds = (drop: number | null, add: number | undefined): LinkLie | null =>
    add === undefined || messages.includes(add) ? null : { drop, add };

  if (change === "add")
    return menu.length === 0 ? null : lieThatAdds(null, intern(menu[pick % menu.length]!));

  const drop = messages[pick % messages.length];
  if (drop === undefined) return null;
  if (change === "drop") return { drop, add: null };

  const tag = envelopes.tag(drop);
  const slot = `${tag} ${receives[tag]!.slot.of(envelopes.payload(drop) as object)}`;
  const replacements = menu
    .filter((forgery) => forgery.slot === slot)
    .map(intern)
    .filter((envelope) => !messages.includes(envelope));
  return lieThatAdds(drop, replacements[other % replacements.length]);
};
