/** Message, disk record and output types of ZAB. The host chooses their encoding. */
import type { Addressed, Output } from "../../output.ts";

/** A ZooKeeper transaction id: the epoch in the high 32 bits, a counter in the low 32 bits. */
export type Zxid = bigint;

export const zxidOf = (epoch: number, counter: number): Zxid =>
  (BigInt(epoch) << 32n) | BigInt(counter);

export const epochOf = (zxid: Zxid): number => Number(zxid >> 32n);

export interface Transaction {
  readonly zxid: Zxid;
  /** The transaction's payload, opaque to ZAB. */
  readonly data: string | Uint8Array;
}

/**
 * A disk operation. Each of the two epochs is in a separate file, which is fsynced immediately.
 * Transactions are written without fsync; a record of kind `force` requests the fsync.
 */
export type DiskRecord =
  /** Replaces all transactions after the zxid `after`. */
  | {
      readonly kind: "transactions";
      readonly after: Zxid;
      readonly written: readonly Transaction[];
    }
  | { readonly kind: "force" }
  /** ZAB's acceptedEpoch: the last epoch that the server accepted. It rejects older leaders. */
  | { readonly kind: "accepted-epoch"; readonly epoch: number }
  /** ZAB's currentEpoch: the last epoch in which the server synchronized with the leader. */
  | { readonly kind: "current-epoch"; readonly epoch: number };

/** The update that synchronizes a learner's history with the leader's. */
export interface Difference {
  /** DIFF, TRUNC or SNAP. A snapshot replaces the whole history if the last epochs differ. */
  readonly by: "diff" | "truncation" | "snapshot";
  /** The leader's highest zxid that does not exceed the learner's last zxid. */
  readonly after: Zxid;
  readonly missing: readonly Transaction[];
}

/** A ZAB message from the leader to a learner. */
export type LeaderMessage =
  | { readonly kind: "leader-info"; readonly epoch: number }
  | ({ readonly kind: "difference"; readonly epoch: number } & Difference)
  /** NEWLEADER: marks the end of the epoch's initial history. */
  | { readonly kind: "new-leader"; readonly epoch: number }
  /** UPTODATE: the learner delivers all transactions up to `committed`, and may serve clients. */
  | { readonly kind: "up-to-date"; readonly epoch: number; readonly committed: Zxid }
  | { readonly kind: "proposal"; readonly transaction: Transaction }
  | { readonly kind: "commit"; readonly zxid: Zxid };

/** A ZAB message from a learner to the leader. */
export type LearnerMessage =
  | { readonly kind: "follower-info"; readonly acceptedEpoch: number }
  | {
      readonly kind: "epoch-accepted";
      readonly epoch: number;
      /** Null if the learner had already accepted this epoch, so that it is not counted twice. */
      readonly currentEpoch: number | null;
      readonly last: Zxid;
    }
  /**
   * ACK: the transaction is durable on the learner. A zxid with counter 0 acknowledges NEWLEADER.
   */
  | { readonly kind: "ack"; readonly zxid: Zxid };

/** Any ZAB message. A prospective leader sends `leading` to make the other servers connect. */
export type Content = { readonly kind: "leading" } | LeaderMessage | LearnerMessage;

export type Message = Addressed & Content;

/**
 * The effects that the host must perform, in this order: execute the disk operations sequentially,
 * send the messages, apply the delivered transactions to the database.
 */
export interface Effects extends Output<Message, DiskRecord> {
  readonly delivered: readonly Transaction[];
}
