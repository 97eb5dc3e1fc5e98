/** The follower role of a ZAB server, for one attempt to follow one leader. */
import { formatZxid } from "../../elections/fast-leader-election/values.ts";
import { type Piece, SnapshotReceiver } from "../snapshot-transfer.ts";
import type { Ledger } from "./ledger.ts";
import {
  counterOf,
  type Difference,
  epochOf,
  type LeaderMessage,
  type LearnerMessage,
  type Transaction,
  zxidOf,
  type Zxid,
} from "./values.ts";

/** In `activation` a follower has the leader's log but may not serve clients. */
type Stage = "discovery" | "synchronization" | "activation" | "broadcast";

export class Follower {
  readonly leader: number;
  readonly attempt: number;
  readonly #ledger: Ledger;
  readonly #pieces = new SnapshotReceiver();
  #stage: Stage = "discovery";

  constructor(leader: number, attempt: number, ledger: Ledger) {
    this.leader = leader;
    this.attempt = attempt;
    this.#ledger = ledger;
  }

  get stage(): Stage {
    return this.#stage;
  }

  /**
   * Returns the response to the leader, if any.
   *
   * @throws Error if the leader's history contradicts this follower's, which means lost disk data
   */
  learn(message: Exclude<LeaderMessage, { kind: "read-index" }>): LearnerMessage | null {
    switch (message.kind) {
      case "leader-info":
        return message.attempt === this.attempt ? this.#accept(message.epoch) : null;
      case "snapshot":
        return this.#stage === "synchronization" ? this.#load(message.zxid, message.piece) : null;
      case "difference":
        return this.#awaitsHistory(message.epoch) ? this.#adopt(message) : null;
      case "new-leader":
        return this.#awaitsHistory(message.epoch) ? this.#enter(message.epoch) : null;
      case "up-to-date":
        if (this.#isIn(message.epoch)) this.#activate(message.committed);
        return null;
      case "proposal":
        return this.#isIn(epochOf(message.transaction.zxid))
          ? this.#log(message.transaction)
          : null;
      case "commit":
        if (this.#stage === "broadcast" && this.#isIn(epochOf(message.zxid)))
          this.#deliver(message.zxid);
        return null;
      case "ping":
        return this.#stage === "discovery" ? null : { kind: "pong", round: message.round };
    }
  }

  #awaitsHistory(epoch: number): boolean {
    return this.#stage === "synchronization" && epoch === this.#ledger.acceptedEpoch;
  }

  #isIn(epoch: number): boolean {
    const hasHistory = this.#stage === "activation" || this.#stage === "broadcast";
    return hasHistory && epoch === this.#ledger.currentEpoch;
  }

  #accept(epoch: number): LearnerMessage | null {
    const { acceptedEpoch, currentEpoch, history } = this.#ledger;
    const isRepeated = epoch === acceptedEpoch;
    if (epoch < acceptedEpoch || (isRepeated && this.#stage !== "discovery")) return null;
    if (!isRepeated) this.#ledger.accept(epoch);
    this.#stage = "synchronization";
    const ack = { epoch, currentEpoch: isRepeated ? null : currentEpoch, last: history.last };
    return { kind: "epoch-accepted", ...ack };
  }

  /** A log that reaches the snapshot is kept: it may go on with acknowledged transactions. */
  #load(zxid: Zxid, piece: Piece): LearnerMessage {
    if (!this.#ledger.history.has(zxid)) {
      const { received, chunks } = this.#pieces.receive(this.leader, piece);
      if (chunks === null) return { kind: "snapshot-ack", received };
      this.#ledger.install({ index: piece.index, zxid, chunks });
    }
    return { kind: "snapshot-ack", received: null };
  }

  #adopt(difference: Difference): LearnerMessage | null {
    this.#ledger.learn(difference);
    const { isLast, missing, previous } = difference;
    return isLast ? null : { kind: "difference-ack", zxid: missing.at(-1)?.zxid ?? previous };
  }

  /**
   * Handles ZAB's NEWLEADER. Fsyncs the transaction log before the epoch: with the epoch alone on
   * disk, this server could be elected over servers that have the transactions.
   */
  #enter(epoch: number): LearnerMessage {
    this.#ledger.fsync();
    this.#ledger.enter(epoch);
    this.#stage = "activation";
    return { kind: "ack", zxid: zxidOf(epoch, 0) };
  }

  #activate(committed: Zxid): void {
    const { history } = this.#ledger;
    if (!history.has(committed))
      throw new Error(`transaction ${formatZxid(committed)} is committed, but is not in the log`);
    this.#stage = "broadcast";
    this.#ledger.deliver(history.countTo(committed));
  }

  #log(transaction: Transaction): LearnerMessage | null {
    const { zxid } = transaction;
    const { last } = this.#ledger.history;
    if (zxid <= last) return null;
    if (zxid !== last + 1n && counterOf(zxid) !== 1)
      throw new Error(`transaction ${formatZxid(zxid)} is proposed after ${formatZxid(last)}`);
    this.#ledger.append(transaction);
    return { kind: "ack", zxid };
  }

  #deliver(zxid: Zxid): void {
    const { delivered, history } = this.#ledger;
    if (zxid <= history.zxidAt(delivered)) return;
    if (delivered === history.length || history.zxidAt(delivered + 1) !== zxid)
      throw new Error(
        `transaction ${formatZxid(zxid)} is committed, but is not the next one in the log`,
      );
    this.#ledger.deliver(delivered + 1);
  }
}
