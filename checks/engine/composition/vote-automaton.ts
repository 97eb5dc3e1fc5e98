/**
 * A minimal finite automaton for how one lieutenant decides in the Byzantine generals problem. Its
 * inputs are votes: the orders, such as "attack", that the other lieutenants relay. States with the
 * same decision for all remaining inputs are merged: after two of three votes for an order, the
 * third makes no difference.
 */
import { range } from "../../base/collections.ts";

/** A voting function, such as majority, over orders ("attack", "retreat") given as indices. */
export interface Voting {
  /** The number of distinct commands, such as "attack" and "retreat", that a commander can give. */
  readonly orders: number;
  /**
   * Returns the command that a lieutenant decides on, given the command that it received from the
   * commander, and the number of other lieutenants' votes for each command.
   */
  readonly vote: (received: number, tally: readonly number[]) => number;
}

export class VoteAutomaton {
  /**
   * `first[order]` is the state in which a lieutenant starts to count votes, if it has received
   * `order` (such as attack) from the commander.
   */
  readonly first: readonly number[];
  /** Transition table: the next state by state and received vote. Empty for final states. */
  readonly next: (readonly number[])[] = [];
  /**
   * `outcome[state]` is the index of the order (such as attack) on which the lieutenant decides
   * after counting the votes; -1 if the state is not final.
   */
  readonly outcome: number[] = [];

  readonly #voting: Voting;
  readonly #byVotes = new Map<string, number>();
  readonly #byContent = new Map<string, number>();

  /** @param others the number of other lieutenants, each of which relays one order as its vote. */
  constructor(voting: Voting, others: number) {
    this.#voting = voting;
    this.first = range(voting.orders).map((received) =>
      this.#stateOf(received, Array<number>(voting.orders).fill(0), others),
    );
  }

  get size(): number {
    return this.next.length;
  }

  #stateOf(received: number, tally: readonly number[], remaining: number): number {
    return this.#byVotes.getOrInsertComputed(`${received}:${tally.join()}`, () => {
      if (remaining === 0) return this.#intern([], this.#voting.vote(received, tally));
      const next = tally.map((times, order) =>
        this.#stateOf(received, tally.with(order, times + 1), remaining - 1),
      );
      return this.#intern(next, -1);
    });
  }

  #intern(next: readonly number[], outcome: number): number {
    return this.#byContent.getOrInsertComputed(`${next.join()}:${outcome}`, () => {
      this.outcome.push(outcome);
      return this.next.push(next) - 1;
    });
  }
}

/** Lists all multisets of `length` integers below `orders`, as sorted tuples. */
export const multisets = (length: number, orders: number): readonly (readonly number[])[] =>
  length === 0
    ? [[]]
    : multisets(length - 1, orders).flatMap((tuple) => {
        const lowest = tuple.at(-1) ?? 0;
        return range(orders - lowest).map((above) => [...tuple, lowest + above]);
      });
