/**
 * Ballots as small numbers. A ballot is what a receiver has heard so far. Ballots with the same
 * outcome for everything that may still be said are one: after two of three votes for an order, the
 * third makes no difference.
 */

/** A vote over the numbers of orders. */
export interface Voting {
  /** The number of orders. */
  readonly orders: number;
  /** Returns the outcome. `said` counts for each order how often it was said. */
  readonly vote: (own: number, said: readonly number[]) => number;
}

export class Ballots {
  /** For each own order: the ballot of a receiver that has heard nothing yet. */
  readonly first: readonly number[];
  /**
   * For each ballot and order: the ballot after this order was said. Empty for complete ballots.
   */
  readonly next: (readonly number[])[] = [];
  /** For each complete ballot, its outcome; -1 for the others. */
  readonly outcome: number[] = [];

  readonly #voting: Voting;
  readonly #byVotes = new Map<string, number>();
  readonly #byContent = new Map<string, number>();

  /** @param others the number of other receivers, each of which says one order. */
  constructor(voting: Voting, others: number) {
    this.#voting = voting;
    this.first = numbers(voting.orders).map((own) =>
      this.#ballotOf(own, Array<number>(voting.orders).fill(0), others),
    );
  }

  get size(): number {
    return this.next.length;
  }

  #ballotOf(own: number, said: readonly number[], left: number): number {
    const key = `${own}:${said.join()}`;
    const known = this.#byVotes.get(key);
    if (known !== undefined) return known;
    const outcome = left === 0 ? this.#voting.vote(own, said) : -1;
    const next =
      left === 0
        ? []
        : said.map((_, order) =>
            this.#ballotOf(
              own,
              said.map((times, at) => times + (at === order ? 1 : 0)),
              left - 1,
            ),
          );
    const ballot = this.#intern(next, outcome);
    this.#byVotes.set(key, ballot);
    return ballot;
  }

  #intern(next: readonly number[], outcome: number): number {
    const key = `${next.join()}:${outcome}`;
    const known = this.#byContent.get(key);
    if (known !== undefined) return known;
    const ballot = this.next.push(next) - 1;
    this.outcome.push(outcome);
    this.#byContent.set(key, ballot);
    return ballot;
  }
}

/** The numbers from 0 to `count - 1`. */
export const numbers = (count: number): readonly number[] =>
  Array.from({ length: count }, (_, index) => index);

/** Lists every ascending tuple of `length` orders. */
export const multisets = (length: number, orders: number): readonly (readonly number[])[] =>
  length === 0
    ? [[]]
    : multisets(length - 1, orders).flatMap((tuple) => {
        const lowest = tuple.at(-1) ?? 0;
        return numbers(orders - lowest).map((above) => [...tuple, lowest + above]);
      });
