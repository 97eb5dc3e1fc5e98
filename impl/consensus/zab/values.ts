/** Message, disk record and output types of ZAB. The application chooses their encoding. */
import type { Addressed, Step } from "../../step.ts";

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
 * A ZAB disk operation. The accepted and the current epoch each have a file, which is fsynced
 * immediately. Transactions are written without fsync; a record of kind `force` requests it.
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

/** The update that synchronizes a follower's transaction log with the leader's. */
export interface Difference {
  /**
   * How a follower's log is synchronized: ZooKeeper's DIFF, TRUNC or SNAP. A snapshot replaces the
   * whole log if it ends in a different epoch.
   */
  readonly by: "diff" | "truncation" | "snapshot";
  /** The leader's highest transaction id (zxid) that does not exceed the follower's last one. */
  readonly after: Zxid;
  readonly missing: readonly Transaction[];
}

/** A ZAB message from the leader to a follower. */
export type LeaderMessage =
  | { readonly kind: "leader-info"; readonly epoch: number }
  | ({ readonly kind: "difference"; readonly epoch: number } & Difference)
  /** ZAB's NEWLEADER: ends the transfer of the transactions with which the new epoch starts. */
  | { readonly kind: "new-leader"; readonly epoch: number }
  /**
   * ZAB's UPTODATE: the follower delivers all transactions up to `committed`, and may serve
   * clients.
   */
  | { readonly kind: "up-to-date"; readonly epoch: number; readonly committed: Zxid }
  | { readonly kind: "proposal"; readonly transaction: Transaction }
  | { readonly kind: "commit"; readonly zxid: Zxid };

/** A ZAB message from a follower to the leader. */
export type LearnerMessage =
  | { readonly kind: "follower-info"; readonly acceptedEpoch: number }
  | {
      readonly kind: "epoch-accepted";
      readonly epoch: number;
      /**
       * The follower's current epoch; null if it had already accepted the proposed epoch, so that
       * it is not counted twice.
       */
      readonly currentEpoch: number | null;
      readonly last: Zxid;
    }
  /**
   * ZAB's ACK: the transaction is durable on the follower. A transaction id with counter 0
   * acknowledges NEWLEADER.
   */
  | { readonly kind: "ack"; readonly zxid: Zxid };

/** Any ZAB message. A prospective leader sends `leading` to make the other servers connect. */
export type Content = { readonly kind: "leading" } | LeaderMessage | LearnerMessage;

export type Message = Addressed & Content;

/**
 * The I/O that the caller must perform, in this order: execute the disk operations sequentially,
 * send the messages, apply the delivered transactions to the database.
 */
export interface Effects extends Step<Message, DiskRecord> {
  readonly delivered: readonly Transaction[];
}
