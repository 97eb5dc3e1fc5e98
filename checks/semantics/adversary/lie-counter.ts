/**
 * Counts one Byzantine node's lies to one receiver in one round, incrementally in delivery order.
 * Messages with the same type and identifying (`position`) fields form a slot; a lie is a slot
 * whose content differs from what an honest node would send. This measure is ours: Lamport, Shostak
 * & Pease do not count lies.
 */

/**
 * A message that a Byzantine node can send. `slot` is a key shared by messages that are
 * alternatives to each other.
 */
export interface PossibleMessage {
  readonly slot: string;
  /** How many copies of this message a loyal node would send. */
  readonly trueCopies: number;
}

/**
 * Tracks one message of a traitor, such as its order to a lieutenant, while the possible versions
 * ("attack", "retreat") are considered one by one. `spoken` says whether a version has been sent so
 * far, and `lied` whether the traitor has deviated from a loyal node.
 */
interface OpenSlot {
  readonly slot: string;
  readonly lied: boolean;
  readonly spoken: boolean;
}

export interface LieCount {
  readonly lies: number;
  /**
   * The number of trace events that this traitor causes at one receiver in one round: each message
   * that it sends, and each silence where a loyal node would have sent a message. Among runs with
   * equally many lies, those with fewer events give shorter traces, and are preferred.
   */
  readonly events: number;
  readonly open: readonly OpenSlot[];
}

export class LieCounter {
  /**
   * The alternative versions of one message, such as "attack" and "retreat", share a key (`slot`).
   * This maps each key to the index of its last version in `#messages`.
   */
  readonly #lastIndexOfSlot = new Map<string, number>();
  /**
   * The `slot` keys of the messages that a loyal node would send. All versions of a message, such
   * as "attack" and "retreat", share one such key.
   */
  readonly #expected = new Set<string>();
  readonly #messages: readonly PossibleMessage[];

  /** @param messages the messages that the traitor can send, in delivery order. */
  constructor(messages: readonly PossibleMessage[]) {
    this.#messages = messages;
    messages.forEach(({ slot, trueCopies }, place) => {
      this.#lastIndexOfSlot.set(slot, place);
      if (trueCopies > 0) this.#expected.add(slot);
    });
  }

  /**
   * Returns a Byzantine node's lie count after it sends or withholds the candidate message at index
   * `place`.
   */
  after(lieCount: LieCount, isSent: boolean, place: number): LieCount {
    const { slot, trueCopies } = this.#messages[place]!;
    const differs = Number(isSent) !== trueCopies;
    if (!isSent && !differs) return this.closed(lieCount, place);

    const before = lieCount.open.find((open) => open.slot === slot);
    const updated: OpenSlot = {
      slot,
      lied: differs || before?.lied === true,
      spoken: isSent || before?.spoken === true,
    };
    const open = [...lieCount.open.filter((other) => other.slot !== slot), updated];
    const lies = lieCount.lies + (updated.lied && before?.lied !== true ? 1 : 0);
    return this.closed({ lies, events: lieCount.events + (isSent ? 1 : 0), open }, place);
  }

  /**
   * The possible versions of a traitor's message, such as "attack" and "retreat", are considered
   * one by one. Given that all up to index `place` have been considered, this removes from `open`
   * each message that has no further version. If a loyal node would send such a message but the
   * traitor has sent no version of it, that silence adds one to `events`.
   */
  closed(lieCount: LieCount, place: number): LieCount {
    const finished = lieCount.open.filter(({ slot }) => this.#lastIndexOfSlot.get(slot)! <= place);
    if (finished.length === 0) return lieCount;

    const silences = finished.filter(({ slot, spoken }) => this.#expected.has(slot) && !spoken);
    const open = lieCount.open.filter((entry) => !finished.includes(entry));
    return { ...lieCount, events: lieCount.events + silences.length, open };
  }
}

/**
 * A traitor's lies are counted message by message. This returns a key for the part of an unfinished
 * count that affects the rest of the counting. If two counts have equal keys, the remaining
 * messages add the same number of lies to both.
 */
export const openKey = ({ open }: LieCount): string =>
  open
    .map(({ slot, lied, spoken }) => `${slot}${lied ? "!" : ""}${spoken ? "." : ""}`)
    .toSorted()
    .join(";");

export const isCheaper = (a: LieCount, b: LieCount): boolean =>
  a.lies < b.lies || (a.lies === b.lies && a.events < b.events);
