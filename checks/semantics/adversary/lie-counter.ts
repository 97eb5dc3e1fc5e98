/**
 * Counts the lies of one traitor to one reader in one round, message by message in reading order. A
 * lie belongs to a slot: what is said there differs from what a loyal node in the place of the
 * traitor would say. (Lamport, Shostak & Pease do not count lies; this is our measure.)
 */

/** A message that a traitor may send, and its slot. */
export interface PossibleMessage {
  readonly slot: string;
  /** Whether a loyal node would send it. */
  readonly isTrue: boolean;
}

/** The state of a slot, kept until its last possible message has been passed. */
interface OpenSlot {
  readonly slot: string;
  readonly lied: boolean;
  readonly spoken: boolean;
}

export interface LieCount {
  readonly lies: number;
  /** The number of messages read, and of silences noticed. */
  readonly events: number;
  readonly open: readonly OpenSlot[];
}

export class LieCounter {
  /**
   * For each slot, the index of its last message; and the slots in which a loyal node would speak.
   */
  readonly #last = new Map<string, number>();
  readonly #expected = new Set<string>();
  readonly #messages: readonly PossibleMessage[];

  /** @param messages that can be said, in the order of reading. */
  constructor(messages: readonly PossibleMessage[]) {
    this.#messages = messages;
    messages.forEach(({ slot, isTrue }, place) => {
      this.#last.set(slot, place);
      if (isTrue) this.#expected.add(slot);
    });
  }

  /** Returns the count after the message at `place` was said or left out. */
  after(lieCount: LieCount, said: boolean, place: number): LieCount {
    const { slot, isTrue } = this.#messages[place]!;
    const differs = said !== isTrue;
    if (!said && !differs) return this.closed(lieCount, place);
    const before = lieCount.open.find((open) => open.slot === slot);
    const now: OpenSlot = {
      slot,
      lied: differs || before?.lied === true,
      spoken: said || before?.spoken === true,
    };
    const open = [...lieCount.open.filter((other) => other.slot !== slot), now];
    const lies = lieCount.lies + (now.lied && before?.lied !== true ? 1 : 0);
    return this.closed({ lies, events: lieCount.events + (said ? 1 : 0), open }, place);
  }

  /**
   * Returns the count with all slots closed that have no message after `place`. A slot that stayed
   * silent although a loyal node would have spoken counts as an event.
   */
  closed(lieCount: LieCount, place: number): LieCount {
    const over = lieCount.open.filter(({ slot }) => this.#last.get(slot)! <= place);
    if (over.length === 0) return lieCount;
    const silences = over.filter(({ slot, spoken }) => this.#expected.has(slot) && !spoken);
    const open = lieCount.open.filter((one) => !over.includes(one));
    return { ...lieCount, events: lieCount.events + silences.length, open };
  }
}

/** A key for the open slots of a count: counts with equal keys develop alike from here on. */
export const openKey = ({ open }: LieCount): string =>
  open
    .map(({ slot, lied, spoken }) => `${slot}${lied ? "!" : ""}${spoken ? "." : ""}`)
    .toSorted()
    .join(";");

export const isCheaper = (a: LieCount, b: LieCount): boolean =>
  a.lies < b.lies || (a.lies === b.lies && a.events < b.events);
