/** The follower role of a ZAB server. */
import type { Ledger } from "./ledger.ts";
import {
  epochOf,
  type LeaderMessage,
  type Message,
  type Transaction,
  zxidOf,
  type Zxid,
} from "./values.ts";

export class Follower {
  readonly leader: number;
  readonly #ledger: Ledger;
  #stage: "discovery" | "synchronization" | "activation" | "broadcast" = "discovery";

  constructor(leader: number, ledger: Ledger) {
    [this.leader, this.#ledger] = [leader, ledger];
  }

  /** A ZAB follower's phase. In `activation` it has the leader's log but may not serve clients. */
  get stage(): "discovery" | "synchronization" | "activation" | "broadcast" {
    return this.#stage;
  }

  /** @throws Error if the leader commits a transaction that is missing from this follower's log */
  learn(message: LeaderMessage): readonly Message[] {
    switch (message.kind) {
      case "leader-info":
        return this.#accept(message.epoch);
      case "difference":
        if (this.#awaitsHistory(message.epoch)) this.#ledger.learn(message);
        return [];
      case "new-leader":
        return this.#awaitsHistory(message.epoch) ? this.#enter(message.epoch) : [];
      case "up-to-date":
        if (this.#isIn(message.epoch)) this.#activate(message.committed);
        return [];
      case "proposal":
        return this.#isIn(epochOf(message.transaction.zxid)) ? this.#log(message.transaction) : [];
      case "commit":
        if (this.#stage === "broadcast" && this.#isIn(epochOf(message.zxid)))
          this.#deliver(message.zxid);
        return [];
    }
  }

  #awaitsHistory(epoch: number): boolean {
    return this.#stage === "synchronization" && epoch === this.#ledger.acceptedEpoch;
  }

  #isIn(epoch: number): boolean {
    const hasHistory = this.#stage === "activation" || this.#stage === "broadcast";
    return hasHistory && epoch === this.#ledger.currentEpoch;
  }

  #accept(epoch: number): readonly Message[] {
    const { acceptedEpoch, currentEpoch, last } = this.#ledger;
    const isRepeated = epoch === acceptedEpoch;
    if (epoch < acceptedEpoch || (isRepeated && this.#stage !== "discovery")) return [];
    if (!isRepeated) this.#ledger.accept(epoch);
    this.#stage = "synchronization";
    const ack = { epoch, currentEpoch: isRepeated ? null : currentEpoch, last };
    return [{ to: [this.leader], kind: "epoch-accepted", ...ack }];
  }

  /**
   * Handles ZAB's NEWLEADER. Fsyncs the transaction log before the epoch: with the epoch alone on
   * disk, this server could be elected over servers that have the transactions.
   */
  #enter(epoch: number): readonly Message[] {
    this.#ledger.fsync();
    this.#ledger.enter(epoch);
    this.#stage = "activation";
    return this.#acknowledge(zxidOf(epoch, 0));
  }

  #activate(committed: Zxid): void {
    const count = this.#ledger.countTo(committed);
    if (committed > 0n && this.#ledger.history[count - 1]?.zxid !== committed)
      throw new Error(`transaction ${nameOf(committed)} is committed, but is not in the log`);
    this.#stage = "broadcast";
    this.#ledger.deliver(count);
  }

  #log(transaction: Transaction): readonly Message[] {
    if (transaction.zxid <= this.#ledger.last) return [];
    this.#ledger.append(transaction);
    return this.#acknowledge(transaction.zxid);
  }

  #deliver(zxid: Zxid): void {
    const { delivered, history, lastDelivered } = this.#ledger;
    if (zxid <= lastDelivered) return;
    if (history[delivered]?.zxid !== zxid)
      throw new Error(
        `transaction ${nameOf(zxid)} is committed, but is not the next one in the log`,
      );
    this.#ledger.deliver(delivered + 1);
  }

  #acknowledge(zxid: Zxid): readonly Message[] {
    return [{ to: [this.leader], kind: "ack", zxid }];
  }
}

/** Formats a zxid in hexadecimal, as ZooKeeper's logs do. */
const nameOf = (zxid: Zxid): string => `0x${zxid.toString(16)}`;
