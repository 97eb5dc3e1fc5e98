/**
 * The durable state of a ZAB server: accepted epoch, current epoch, snapshot and transactions. It
 * collects the records and events that its changes cause.
 */
import type { Event } from "../../core.ts";
import { formatZxid } from "../../elections/fast-leader-election/values.ts";
import { piecesOf, SnapshotReceiver } from "../snapshot-transfer.ts";
import { History } from "./history.ts";
import type { Difference, DiskRecord, Snapshot, Transaction, Zxid } from "./values.ts";

export class Ledger {
  readonly history = new History();
  #acceptedEpoch = 0;
  #currentEpoch = 0;
  #snapshot: Snapshot = { index: 0, zxid: 0n, chunks: [] };
  #delivered = 0;
  readonly #records: DiskRecord[] = [];
  #events: Event<number>[] = [];

  /** Recovers from disk records. Transactions after the snapshot will be delivered again. */
  constructor(records: Iterable<DiskRecord>) {
    const pieces = new SnapshotReceiver();
    for (const record of records) {
      if (record.kind !== "snapshot") this.#restore(record);
      else {
        const chunks = pieces.restore(record.piece);
        if (chunks !== null) this.#load({ index: record.piece.index, zxid: record.zxid, chunks });
      }
    }
    this.#events = this.#events.slice(-1);
  }

  get acceptedEpoch(): number {
    return this.#acceptedEpoch;
  }

  get currentEpoch(): number {
    return this.#currentEpoch;
  }

  get snapshot(): Snapshot {
    return this.#snapshot;
  }

  /** The length of the delivered prefix of the transaction history. */
  get delivered(): number {
    return this.#delivered;
  }

  accept(epoch: number): void {
    this.#write({ kind: "accepted-epoch", epoch });
  }

  enter(epoch: number): void {
    this.#write({ kind: "current-epoch", epoch });
  }

  /**
   * Adopts a batch of the leader's history. It removes only transactions that the leader lacks: a
   * crash between two batches must not lose one that this server has acknowledged.
   */
  learn({ by, after, previous, missing }: Difference): void {
    const { history } = this;
    if (by !== "diff" && after < history.last) this.#replace(after, []);
    const start = missing.findIndex(({ zxid }) => !history.has(zxid));
    if (start !== -1) this.#replace(missing[start - 1]?.zxid ?? previous, missing.slice(start));
  }

  fsync(): void {
    this.#write({ kind: "force" });
  }

  append(transaction: Transaction): void {
    this.#write({ kind: "transactions", after: this.history.last, written: [transaction] });
    this.fsync();
  }

  /** Delivers the transactions up to this index, unless they have been delivered. */
  deliver(count: number): void {
    while (this.#delivered < count) {
      const index = ++this.#delivered;
      this.#events.push({ kind: "apply", index, commands: [this.history.at(index).data] });
    }
  }

  /** Replaces the history with the leader's snapshot, whose last transaction it lacks. */
  install(snapshot: Snapshot): void {
    this.#load(snapshot);
    for (const record of recordsOf(snapshot)) this.#records.push(record);
  }

  /** Takes a snapshot of delivered transactions, and frees those up to `base`. */
  compact(index: number, chunks: readonly string[], base: number): void {
    this.#snapshot = { index, zxid: this.history.zxidAt(index), chunks };
    this.history.compact(base);
  }

  /** Returns records that are equivalent to all so far. */
  checkpoint(batchLengthMax: number): readonly DiskRecord[] {
    const { history } = this;
    const records = recordsOf(this.#snapshot);
    for (let from = this.#snapshot.index; from < history.length;) {
      const to = history.endOfBatch(from, history.length, batchLengthMax);
      const after = history.zxidAt(from);
      const written = history.slice(from, to);
      records.push({ kind: "transactions", after, written });
      from = to;
    }
    return [
      ...records,
      { kind: "force" },
      { kind: "accepted-epoch", epoch: this.#acceptedEpoch },
      { kind: "current-epoch", epoch: this.#currentEpoch },
    ];
  }

  /** Returns the records and events since the last call. */
  take(): { readonly records: readonly DiskRecord[]; readonly events: readonly Event<number>[] } {
    return { records: this.#records.splice(0), events: this.#events.splice(0) };
  }

  /** @throws Error rather than leave a gap, or drop what was delivered */
  #replace(after: Zxid, written: readonly Transaction[]): void {
    if (after < this.history.zxidAt(this.#delivered))
      throw new Error(`the leader lacks delivered transactions after ${formatZxid(after)}`);
    if (written.length > 0 && !this.history.has(after))
      throw new Error(`the leader's history follows ${formatZxid(after)}, which is not in the log`);
    this.#write({ kind: "transactions", after, written });
  }

  #write(record: DiskRecord): void {
    this.#restore(record);
    this.#records.push(record);
  }

  #restore(record: DiskRecord): void {
    const { history } = this;
    if (record.kind === "accepted-epoch") this.#acceptedEpoch = record.epoch;
    if (record.kind === "current-epoch") this.#currentEpoch = record.epoch;
    if (record.kind !== "transactions") return;
    if (record.after < history.last) history.truncate(history.countTo(record.after));
    // A record may begin before the snapshot, which covers that part of it.
    for (const one of record.written) if (one.zxid > history.last) history.push(one);
  }

  #load(snapshot: Snapshot): void {
    const { index, zxid, chunks } = snapshot;
    this.#snapshot = snapshot;
    this.#delivered = index;
    this.history.reset(index, zxid);
    this.#events.push({ kind: "install", index, chunks });
  }
}

const recordsOf = ({ index, zxid, chunks }: Snapshot): DiskRecord[] =>
  piecesOf(index, chunks).map((piece) => ({ kind: "snapshot", zxid, piece }));
