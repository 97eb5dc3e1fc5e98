/** The durable state of a ZAB server: accepted epoch, current epoch and transaction history. */
import {
  type Difference,
  type DiskRecord,
  epochOf,
  type Transaction,
  type Zxid,
} from "./values.ts";

export class Ledger {
  #acceptedEpoch = 0;
  #currentEpoch = 0;
  readonly #history: Transaction[] = [];
  #delivered = 0;
  /** The number of committed transactions already handed to the application. */
  #emitted = 0;
  #records: DiskRecord[] = [];

  get acceptedEpoch(): number {
    return this.#acceptedEpoch;
  }

  get currentEpoch(): number {
    return this.#currentEpoch;
  }

  get history(): readonly Transaction[] {
    return this.#history;
  }

  /** The length of the delivered prefix of the transaction history. */
  get delivered(): number {
    return this.#delivered;
  }

  get last(): Zxid {
    return this.#history.at(-1)?.zxid ?? 0n;
  }

  get lastDelivered(): Zxid {
    return this.#history[this.#delivered - 1]?.zxid ?? 0n;
  }

  /** Returns the number of transactions in the history up to and including this zxid. */
  countTo(zxid: Zxid): number {
    return this.#history.findLastIndex((one) => one.zxid <= zxid) + 1;
  }

  /** Returns ZooKeeper's DIFF, TRUNC or SNAP to synchronize a follower whose log ends at `last`. */
  differenceFrom(last: Zxid): Difference {
    const common = this.countTo(last);
    const after = this.#history[common - 1]?.zxid ?? 0n;
    if (after === last) return { by: "diff", after, missing: this.#history.slice(common) };
    // Truncating a follower's log is safe only within one epoch, where logs share a prefix.
    if (epochOf(after) === epochOf(last))
      return { by: "truncation", after, missing: this.#history.slice(common) };
    return { by: "snapshot", after, missing: [...this.#history] };
  }

  /** Applies a disk record to the in-memory state. */
  restore(record: DiskRecord): void {
    if (record.kind === "accepted-epoch") this.#acceptedEpoch = record.epoch;
    if (record.kind === "current-epoch") this.#currentEpoch = record.epoch;
    if (record.kind === "transactions") this.#replace(record.after, record.written);
  }

  accept(epoch: number): void {
    this.#write({ kind: "accepted-epoch", epoch });
  }

  enter(epoch: number): void {
    this.#write({ kind: "current-epoch", epoch });
  }

  /** Adopts the leader's history. A power failure can undo this until the next fsync. */
  learn({ by, after, missing }: Difference): void {
    // A delayed catch-up message (DIFF) must not remove transactions received since it was sent.
    const keep = { diff: this.last, truncation: after, snapshot: 0n }[by];
    const written = missing.filter(({ zxid }) => zxid > keep);
    this.#write({ kind: "transactions", after: keep, written });
  }

  fsync(): void {
    this.#write({ kind: "force" });
  }

  append(transaction: Transaction): void {
    this.#write({ kind: "transactions", after: this.last, written: [transaction] });
    this.fsync();
  }

  /** Marks the first `count` transactions as delivered, and returns the newly delivered ones. */
  deliver(count: number): readonly Transaction[] {
    const before = this.#delivered;
    this.#delivered = Math.max(before, count);
    return this.#history.slice(before, count);
  }

  takeRecords(): readonly DiskRecord[] {
    const records = this.#records;
    this.#records = [];
    return records;
  }

  takeDelivered(): readonly Transaction[] {
    const delivered = this.#history.slice(this.#emitted, this.#delivered);
    this.#emitted = this.#delivered;
    return delivered;
  }

  #write(record: DiskRecord): void {
    this.restore(record);
    this.#records.push(record);
  }

  #replace(after: Zxid, written: readonly Transaction[]): void {
    this.#history.length = this.countTo(after);
    for (const transaction of written) this.#history.push(transaction);
  }
}
