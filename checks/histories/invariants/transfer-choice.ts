/**
 * Decides whether some of a list of transfers change all accounts by given amounts. This is the
 * subset-sum problem in several dimensions. A depth-first search settles one account after the other,
 * and backtracks when the transfers that are left cannot make up an account's difference.
 */
import type { SumsBudget } from "./subset-sums.ts";

/** A transfer of a whole amount between two accounts, which are given by their indices. */
export interface IndexedTransfer {
  readonly from: number;
  readonly to: number;
  readonly amount: number;
}

/** The search gives up after this many dead ends, which take about a second. */
const MAX_DEAD_ENDS = 200_000;

/**
 * Returns whether a subset of the transfers changes each account by its entry of `changes`; null if
 * the search gives up, or has used up the budget.
 */
export const someTransfersMake = (
  changes: readonly number[],
  transfers: readonly IndexedTransfer[],
  budget: SumsBudget = { steps: Infinity },
): boolean | null => {
  const ordered = transfers
    .filter(({ from, to }) => from !== to)
    .toSorted(
      (a, b) =>
        Math.min(a.from, a.to) - Math.min(b.from, b.to) || Math.abs(b.amount) - Math.abs(a.amount),
    );
  const accounts = new OpenAccounts(changes, ordered);
  if (!changes.every((_, account) => accounts.strainOf(account) <= 1)) return false;

  /** For each decided transfer, the options that are not refuted yet. The first is in force. */
  const path: boolean[][] = [];
  const deadEnds = new Set<string>();
  const state = (): string => `${path.length} ${accounts.missing.join()}`;

  while (path.length < ordered.length) {
    let options = deadEnds.has(state()) ? [] : accounts.optionsFor(ordered[path.length]!);
    while (options.length === 0) {
      deadEnds.add(state());
      const tried = path.pop();
      if (tried === undefined) return false;
      accounts.decide(ordered[path.length]!, tried[0]!, -1);
      options = tried.slice(1);
    }
    if (deadEnds.size > MAX_DEAD_ENDS || --budget.steps < 0) return null;

    accounts.decide(ordered[path.length]!, options[0]!, 1);
    path.push(options);
  }
  return true;
};

/** What each account still lacks, and what the undecided transfers can add to it. */
class OpenAccounts {
  readonly missing: number[];
  /** The sum of each account's undecided amounts, and that of their magnitudes. */
  readonly #net: number[];
  readonly #width: number[];

  constructor(changes: readonly number[], transfers: readonly IndexedTransfer[]) {
    this.missing = [...changes];
    this.#net = changes.map(() => 0);
    this.#width = changes.map(() => 0);
    for (const transfer of transfers) this.decide(transfer, false, -1);
  }

  /** Decides whether a transfer is done, or with the `sign` -1 takes that decision back. */
  decide({ from, to, amount }: IndexedTransfer, isDone: boolean, sign: 1 | -1): void {
    for (const [account, change] of [
      [from, -amount],
      [to, amount],
    ] as const) {
      this.#net[account]! -= sign * change;
      this.#width[account]! -= sign * Math.abs(change);
      if (isDone) this.missing[account]! -= sign * change;
    }
  }

  /**
   * Measures how little choice is left for an account's undecided transfers: 0 if what it lacks is
   * in the middle of what they can add, and 1 at either end.
   */
  strainOf(account: number): number {
    const offset = Math.abs(2 * this.missing[account]! - this.#net[account]!);
    return offset === 0 ? 0 : offset / this.#width[account]!;
  }

  /** The decisions that keep both accounts within reach. The one that leaves more room is first. */
  optionsFor(transfer: IndexedTransfer): boolean[] {
    const options = [true, false].map((isDone) => {
      this.decide(transfer, isDone, 1);
      const strain = Math.max(this.strainOf(transfer.from), this.strainOf(transfer.to));
      this.decide(transfer, isDone, -1);
      return { isDone, strain };
    });
    return options
      .filter(({ strain }) => strain <= 1)
      .toSorted((a, b) => a.strain - b.strain)
      .map(({ isDone }) => isDone);
  }
}
