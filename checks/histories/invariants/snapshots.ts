/**
 * Compares whole reads of a bank with its transfers. A read may be stale, but it should show the
 * balances of some moment, and a client's next read should not go back behind it.
 *
 * A *moment* is a number of acknowledged transfers, in the order of their ends. A snapshot of that
 * moment has all of these, and any choice of the others that have begun by then.
 */
import type { Operation } from "../linearizability/history.ts";
import type { SumsBudget } from "./subset-sums.ts";
import { type IndexedTransfer, someTransfersMake } from "./transfer-choice.ts";

export interface TimedTransfer extends IndexedTransfer, Pick<Operation, "start" | "end"> {}

/** A read, with the difference between each of its balances and the initial one. */
export interface BankRead {
  readonly operation: Operation;
  readonly changes: readonly number[];
}

/**
 * - `fractured`: no choice of the transfers that have begun explains the read.
 * - `no-moment`: the read is not found to be a snapshot of any moment.
 * - `backwards`: the read lacks a transfer that the previous read of its client has shown.
 * - `undecided`: there are too many choices to compare the read at all.
 */
export type ReadDefect = "fractured" | "no-moment" | "backwards" | "undecided";

/**
 * The budget, in steps of search, for explaining the reads. All reads draw on one pool, which starts
 * at `shared` and grows by `added` with each read. One read may take up to `most`.
 */
const STEPS = { shared: 500_000, added: 200, most: 100_000 };

const minus = (left: readonly number[], right: readonly number[]): number[] =>
  left.map((amount, account) => amount - right[account]!);

export class BankSnapshots {
  /** The acknowledged transfers in the order of their ends, and then those of unknown outcome. */
  readonly #acknowledged: readonly TimedTransfer[];
  readonly #unknown: readonly TimedTransfer[];
  /** For each acknowledged transfer, the earliest start of it and of those that end later. */
  readonly #earliestStarts: number[];
  /** The changes that the first `#summed` acknowledged transfers make. */
  readonly #sums: number[];
  #summed = 0;
  #sharedSteps = STEPS.shared;
  readonly #budget: SumsBudget = { steps: 0 };

  constructor(accounts: number, transfers: readonly TimedTransfer[]) {
    this.#acknowledged = transfers
      .filter(({ end }) => end !== null)
      .toSorted((a, b) => a.end! - b.end!);
    this.#unknown = transfers.filter(({ end }) => end === null);
    this.#sums = Array.from({ length: accounts }, () => 0);

    const starts = this.#acknowledged.map(({ start }) => start);
    for (let at = starts.length - 2; at >= 0; at--)
      starts[at] = Math.min(starts[at]!, starts[at + 1]!);
    this.#earliestStarts = starts;
  }

  /** @param previous the last read of the same client that had no defect. */
  defectOf(read: BankRead, previous: BankRead | undefined): ReadDefect | null {
    this.#sharedSteps += STEPS.added;
    const latest = this.#momentOf(read);
    const moment = this.#searchBack(latest, (at) => this.#isSnapshot(read, at));
    if (moment === "undecided") return moment;
    if (moment === null) {
      const isExplained = this.#withBudget(() => this.#make(read.changes, 0, read.operation.end!));
      return isExplained === false ? "fractured" : "no-moment";
    }
    if (previous === undefined) return null;

    const gained = minus(read.changes, previous.changes);
    if (gained.every((amount) => amount === 0)) return null;
    const earlier = this.#searchBack(
      Math.min(moment, this.#momentOf(previous)),
      (at) => this.#isSnapshot(previous, at) && this.#make(gained, at, this.#endOf(read, moment)),
    );
    if (earlier === "undecided") return earlier;
    return earlier === null ? "backwards" : null;
  }

  /** The latest moment up to `latest` that fits. Once one is refuted, giving up counts as finding none. */
  #searchBack(latest: number, fits: (moment: number) => boolean | null) {
    return this.#withBudget(() => {
      for (let moment = latest; moment >= 0; moment--) {
        const isFit = fits(moment);
        if (isFit === true) return moment;
        if (isFit === null) return moment === latest ? ("undecided" as const) : null;
      }
      return null;
    });
  }

  #withBudget<Result>(search: () => Result): Result {
    const steps = Math.min(this.#sharedSteps, STEPS.most);
    this.#budget.steps = steps;
    const result = search();
    this.#sharedSteps -= steps - Math.max(0, this.#budget.steps);
    return result;
  }

  /** The moment at which a read begins. */
  #momentOf({ operation: { start } }: BankRead): number {
    let [low, high] = [0, this.#acknowledged.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#acknowledged[middle]!.end! < start) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** The time until which transfers may begin, and still be in a read's snapshot of a moment. */
  #endOf({ operation: { start, end } }: BankRead, moment: number): number {
    const next = this.#acknowledged[moment]?.end ?? Infinity;
    return next < start ? next : end!;
  }

  #isSnapshot(read: BankRead, moment: number): boolean | null {
    while (this.#summed !== moment) {
      const sign = Math.sign(moment - this.#summed);
      const { from, to, amount } = this.#acknowledged[sign > 0 ? this.#summed++ : --this.#summed]!;
      this.#sums[from]! -= sign * amount;
      this.#sums[to]! += sign * amount;
    }
    return this.#make(minus(read.changes, this.#sums), moment, this.#endOf(read, moment));
  }

  /** Whether some transfers that are open at a moment, or begin by the time `end`, make the changes. */
  #make(changes: readonly number[], moment: number, end: number): boolean | null {
    if (changes.every((amount) => amount === 0)) return true;
    if (this.#budget.steps <= 0) return null;

    let last = moment;
    while ((this.#earliestStarts[last] ?? Infinity) <= end) last++;
    const open = [...this.#acknowledged.slice(moment, last), ...this.#unknown];
    this.#budget.steps -= open.length;
    const begun = open.filter(({ start }) => start <= end);
    return someTransfersMake(changes, begun, this.#budget);
  }
}
