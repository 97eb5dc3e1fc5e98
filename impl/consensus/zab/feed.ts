/**
 * What a ZAB leader sends to one follower, in order and within a window: a snapshot if needed, the
 * transactions of earlier epochs, NEWLEADER, and then proposals and commits. It is a position in
 * the leader's history, so that a slow follower needs no queue.
 */
import { SnapshotSender } from "../snapshot-transfer.ts";
import type { Ledger } from "./ledger.ts";
import type { ZabOptions } from "./options.ts";
import { type Difference, epochOf, type LeaderMessage, type Zxid, zxidOf } from "./values.ts";

export class Feed {
  readonly #epoch: number;
  readonly #ledger: Ledger;
  readonly #options: ZabOptions;
  #transfer: SnapshotSender | null = null;
  /** How the next batch changes the follower's log; null once NEWLEADER has been sent. */
  #next: Pick<Difference, "by" | "after"> | null;
  /** Indexes: of the last transaction sent, acknowledged, and announced as committed. */
  #sent: number;
  #acknowledged: number;
  #committed = Infinity;

  /** @param last the zxid at which the follower's log ends */
  constructor(epoch: number, last: Zxid, ledger: Ledger, options: ZabOptions) {
    this.#epoch = epoch;
    this.#ledger = ledger;
    this.#options = options;
    const { history, snapshot } = ledger;
    const common = history.countTo(last);
    const after = history.zxidAt(common);
    // Truncating a follower's log is safe only within one epoch, where logs share a prefix.
    if (after <= last && epochOf(after) === epochOf(last)) {
      this.#next = { by: after === last ? "diff" : "truncation", after };
      this.#sent = common;
    } else {
      this.#next = { by: "snapshot", after: history.zxidAt(Math.max(common, snapshot.index)) };
      this.#sent = snapshot.index;
      if (snapshot.index > 0) this.#transfer = new SnapshotSender(snapshot.index, snapshot.chunks);
    }
    this.#acknowledged = this.#sent;
  }

  /** The leader must keep the transactions after this index. */
  get acknowledged(): number {
    return this.#acknowledged;
  }

  get hasSentHistory(): boolean {
    return this.#next === null;
  }

  acknowledge(zxid: Zxid): void {
    const count = Math.min(this.#ledger.history.countTo(zxid), this.#sent);
    this.#acknowledged = Math.max(this.#acknowledged, count);
  }

  acknowledgePieces(received: number | null): void {
    if (received === null) this.#transfer = null;
    else this.#transfer?.acknowledge(received);
  }

  /** Returns ZAB's UPTODATE, after which the follower is sent each commit. */
  upToDate(): LeaderMessage {
    this.#committed = this.#committable;
    const committed = this.#ledger.history.zxidAt(this.#committed);
    return { kind: "up-to-date", epoch: this.#epoch, committed };
  }

  /** Returns the messages that are due and fit in the window. */
  take(): readonly LeaderMessage[] {
    const { history } = this.#ledger;
    if (this.#transfer !== null) {
      const zxid = history.zxidAt(this.#transfer.index);
      return this.#transfer.take().map((piece) => ({ kind: "snapshot", zxid, piece }));
    }
    const messages: LeaderMessage[] = [];
    while (history.size(this.#acknowledged, this.#sent) < this.#options.windowLengthMax) {
      if (this.#next !== null) messages.push(...this.#batch(this.#next));
      else if (this.#sent === history.length) break;
      else messages.push({ kind: "proposal", transaction: history.at(++this.#sent) });
    }
    while (this.#committed < this.#committable)
      messages.push({ kind: "commit", zxid: history.zxidAt(++this.#committed) });
    return messages;
  }

  get #committable(): number {
    return Math.min(this.#ledger.delivered, this.#sent);
  }

  #batch(change: Pick<Difference, "by" | "after">): readonly LeaderMessage[] {
    const { history } = this.#ledger;
    const epoch = this.#epoch;
    const from = this.#sent;
    const end = Math.max(from, history.countTo(zxidOf(epoch, 0)));
    this.#sent = history.endOfBatch(from, end, this.#options.batchLengthMax);
    const isLast = this.#sent === end;
    this.#next = isLast ? null : { by: "diff", after: history.zxidAt(this.#sent) };
    const previous = history.zxidAt(from);
    const missing = history.slice(from, this.#sent);
    const batch = { kind: "difference", epoch, ...change, previous, missing, isLast } as const;
    return isLast ? [batch, { kind: "new-leader", epoch }] : [batch];
  }
}
