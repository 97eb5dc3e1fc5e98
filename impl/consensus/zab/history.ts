/**
 * The transactions of a ZAB server that are in memory. A transaction's *index* is its position in
 * the whole history, from 1, which is the same on all servers.
 */
import type { Transaction, Zxid } from "./values.ts";

/** What a transaction costs besides its data, in characters. */
const TRANSACTION_COST = 100;

export class History {
  #base = 0;
  #baseZxid = 0n;
  #transactions: Transaction[] = [];
  /** The cumulative size at each index, from `base`. */
  #sizes = [0];

  /** The number of committed transactions that have been compacted away. */
  get base(): number {
    return this.#base;
  }

  get length(): number {
    return this.#base + this.#transactions.length;
  }

  get last(): Zxid {
    return this.zxidAt(this.length);
  }

  /** @param index at least `base` */
  zxidAt(index: number): Zxid {
    return index === this.#base ? this.#baseZxid : this.at(index).zxid;
  }

  /** @param index greater than `base` */
  at(index: number): Transaction {
    return this.#transactions[index - this.#base - 1]!;
  }

  /** Returns the transactions after the index `from`, up to `to`. */
  slice(from: number, to = this.length): readonly Transaction[] {
    return this.#transactions.slice(from - this.#base, to - this.#base);
  }

  /** The size of that `slice`. */
  size(from: number, to = this.length): number {
    return this.#sizes[to - this.#base]! - this.#sizes[from - this.#base]!;
  }

  /** Returns the number of transactions up to and including this zxid, but at least `base`. */
  countTo(zxid: Zxid): number {
    return this.#lastWhere(this.#base, this.length, (index) => this.zxidAt(index) <= zxid);
  }

  /** Whether it has, or has compacted, a transaction of the leader's history. */
  has(zxid: Zxid): boolean {
    return this.zxidAt(this.countTo(zxid)) >= zxid;
  }

  /** Returns where a batch that follows `from` ends: within `size`, but after one at least. */
  endOfBatch(from: number, to: number, size: number): number {
    return this.#lastWhere(Math.min(from + 1, to), to, (end) => this.size(from, end) <= size);
  }

  /** Returns the lowest index after which the transactions up to `to` are within `size`. */
  startOfTail(to: number, size: number): number {
    return this.#lastWhere(this.#base, to, (start) => this.size(start - 1, to) > size);
  }

  push(transaction: Transaction): void {
    this.#transactions.push(transaction);
    this.#sizes.push(this.#sizes.at(-1)! + transaction.data.length + TRANSACTION_COST);
  }

  truncate(length: number): void {
    this.#transactions.length = length - this.#base;
    this.#sizes.length = length - this.#base + 1;
  }

  /** Frees the transactions up to this index. */
  compact(base: number): void {
    this.#baseZxid = this.zxidAt(base);
    this.#transactions = this.#transactions.slice(base - this.#base);
    this.#sizes = this.#sizes.slice(base - this.#base);
    this.#base = base;
  }

  /** Drops all transactions, and continues after a snapshot. */
  reset(base: number, zxid: Zxid): void {
    this.#base = base;
    this.#baseZxid = zxid;
    this.#transactions = [];
    this.#sizes = [0];
  }

  /** Binary search for the last index up to `high` that matches. `low` is not tested. */
  #lastWhere(low: number, high: number, matches: (index: number) => boolean): number {
    while (low < high) {
      const middle = high - Math.floor((high - low) / 2);
      if (matches(middle)) low = middle;
      else high = middle - 1;
    }
    return low;
  }
}
