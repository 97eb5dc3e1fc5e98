/** A simulated network that drops, duplicates and delays packets, and can be partitioned. */
import type { Addressed } from "../../impl/output.ts";
import type { Dice } from "../fuzz/dice.ts";

/** The per-packet probability of each network fault. */
export interface Mishaps {
  readonly loss: number;
  readonly delay: number;
  readonly repetition: number;
}

interface Posted<Message> {
  readonly from: number;
  readonly to: number;
  readonly message: Message;
  readonly due: number;
  readonly isLost: boolean;
}

/** A partition: packets from `some` to `others` are dropped; if symmetric, in both directions. */
interface Cut {
  readonly some: readonly number[];
  readonly others: readonly number[];
  readonly isMutual: boolean;
}

const NOWHERE: Cut = { some: [], others: [], isMutual: false };

export class BadNetwork<Message extends Addressed> {
  readonly #dice: Dice;
  #posted: readonly Posted<Message>[] = [];
  #cut: Cut = NOWHERE;

  constructor(dice: Dice) {
    this.#dice = dice;
  }

  /** Partitions random sites, often a single leader, from all or some of the other sites. */
  cut(sites: readonly number[], leaders: readonly number[]): void {
    const dice = this.#dice;
    const isAimed = leaders.length > 0 && dice.chance(0.5);
    const some = isAimed ? [dice.pick(leaders)] : dice.some(sites, 0.4);
    const others = dice.some(
      sites.filter((site) => !some.includes(site)),
      dice.pick([0.5, 1]),
    );
    this.#cut = { some, others, isMutual: dice.chance(0.5) };
  }

  heal(): void {
    this.#cut = NOWHERE;
  }

  post(from: number, message: Message, now: number, mishaps: Mishaps): void {
    for (const to of message.to) this.#post(from, to, message, now, mishaps);
  }

  /**
   * Removes and returns the packets whose delay has elapsed; dropped ones have `arrives: false`.
   */
  takeDue(now: number): readonly (Posted<Message> & { readonly arrives: boolean })[] {
    const due = this.#posted.filter((one) => one.due <= now);
    this.#posted = this.#posted.filter((one) => one.due > now);
    return due.map((one) => ({ ...one, arrives: !one.isLost && !this.#isCut(one) }));
  }

  #isCut({ from, to }: Posted<Message>): boolean {
    const { some, others, isMutual } = this.#cut;
    const isBetween = (one: number, other: number) => some.includes(one) && others.includes(other);
    return isBetween(from, to) || (isMutual && isBetween(to, from));
  }

  #post(from: number, to: number, message: Message, now: number, mishaps: Mishaps): void {
    const dice = this.#dice;
    const copies = dice.chance(mishaps.repetition) ? 2 : 1;
    for (let copy = 0; copy < copies; copy++) {
      const due = now + 1 + dice.below(dice.chance(mishaps.delay) ? 50 : 3);
      const isLost = dice.chance(mishaps.loss);
      this.#posted = [...this.#posted, { from, to, message, due, isLost }];
    }
  }
}
