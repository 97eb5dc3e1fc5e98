/**
 * Finds the lies among the messages that one traitor sends to one node in one round. A lie is a slot
 * whose messages differ from a loyal node's, or arrive out of order.
 */
import { areEqual } from "../../base/collections.ts";

/** A message that a node reads from a traitor. */
export interface JudgedMessage {
  /** Null if the traitor is silent where a loyal node would have sent `truth`. */
  readonly envelope: number | null;
  readonly lie: boolean;
  /** The message that a loyal node would have sent instead of this lie; null if none. */
  readonly truth: number | null;
}

interface Link {
  /** The traitor's messages, in the order of delivery. */
  readonly said: readonly number[];
  /** What a loyal node would have sent, in the fixed order. */
  readonly truths: readonly number[];
  readonly slotOf: (envelope: number) => string;
  readonly isAnyOrder: boolean;
}

/** Returns the number of lies, an entry for each message of `said`, and one for each silence. */
export const findLies = ({ said, truths, slotOf, isAnyOrder }: Link) => {
  const saidIn = Map.groupBy(said, slotOf);
  const truthsIn = Map.groupBy(truths, slotOf);
  const contentOf = (messages: readonly number[] = []) =>
    isAnyOrder ? messages.toSorted((a, b) => a - b) : messages;
  const lying = new Set(
    [...saidIn.keys(), ...truthsIn.keys()].filter(
      (slot) => !areEqual(contentOf(saidIn.get(slot)), contentOf(truthsIn.get(slot))),
    ),
  );

  const truthful = said.filter((envelope) => !lying.has(slotOf(envelope)));
  if (!isAnyOrder) for (const slot of fewestOutOfOrder(truthful, truths, slotOf)) lying.add(slot);

  const judgedIn = new Map(
    Array.from(saidIn, ([slot, messages]) => [
      slot,
      judgeSlot(messages, truthsIn.get(slot) ?? [], lying.has(slot)),
    ]),
  );
  const silences = [...lying]
    .filter((slot) => !saidIn.has(slot))
    .map((slot): JudgedMessage => ({ envelope: null, lie: true, truth: truthsIn.get(slot)![0]! }));
  const messages = said.map((envelope) => judgedIn.get(slotOf(envelope))!.shift()!);
  return { lies: lying.size, messages, silences };
};

/** Marks at least one message of a slot that is a lie. */
const judgeSlot = (
  said: readonly number[],
  truths: readonly number[],
  isLie: boolean,
): JudgedMessage[] => {
  const unsent = [...truths];
  const judged = said.map((envelope): JudgedMessage => {
    const at = unsent.indexOf(envelope);
    if (at >= 0) unsent.splice(at, 1);
    // A loyal node would have sent nothing instead of a surplus copy.
    const truth = at >= 0 || truths.includes(envelope) ? null : (truths[0] ?? null);
    return { envelope, lie: at < 0, truth };
  });
  if (!isLie || judged.some(({ lie }) => lie)) return judged;

  // All messages are true, but some are missing or out of order.
  return judged.with(0, { envelope: said[0]!, lie: true, truth: unsent[0] ?? said[0]! });
};

/** Returns the fewest slots without which true messages are in a loyal node's order. */
const fewestOutOfOrder = (
  said: readonly number[],
  truths: readonly number[],
  slotOf: Link["slotOf"],
): readonly string[] => {
  const ranks = new Map(truths.map((envelope, rank) => [envelope, rank]));
  const late = said.findIndex(
    (envelope, at) => at > 0 && ranks.get(envelope)! < ranks.get(said[at - 1]!)!,
  );
  if (late < 0) return [];

  // One of the two messages that are out of order must go.
  const [left, right] = [said[late - 1]!, said[late]!].map(slotOf).map((slot) => {
    const rest = said.filter((envelope) => slotOf(envelope) !== slot);
    return [slot, ...fewestOutOfOrder(rest, truths, slotOf)];
  });
  return right!.length < left!.length ? right! : left!;
};
