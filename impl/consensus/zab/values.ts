/** The messages and disk records of ZAB. */
import { Natural, Schema as S, TextOrBytes, variant } from "../../codec.ts";
import type { Addressed, Output } from "../../core.ts";
import { Notification, Zxid } from "../../elections/fast-leader-election/values.ts";
import { Founding } from "../../parts/founding.ts";
import { ReadIndex, ReadRequest } from "../reads.ts";
import type { LogTypes } from "../replicated-log.ts";
import { Piece } from "../snapshot-transfer.ts";

export type { Zxid };

/** The last transaction of an epoch. The next zxid would belong to another leader. */
export const COUNTER_MAX = 0xffff_ffff;

export const zxidOf = (epoch: number, counter: number): Zxid =>
  (BigInt(epoch) << 32n) | BigInt(counter);

export const epochOf = (zxid: Zxid): number => Number(zxid >> 32n);

export const counterOf = (zxid: Zxid): number => Number(BigInt.asUintN(32, zxid));

const Transaction = S.Struct({ zxid: Zxid, data: TextOrBytes });
export type Transaction = typeof Transaction.Type;

/** The state machine after the first `index` transactions, of which the last has this `zxid`. */
export interface Snapshot {
  readonly index: number;
  readonly zxid: Zxid;
  readonly chunks: readonly string[];
}

const SnapshotPiece = variant("snapshot", { zxid: Zxid, piece: Piece });

export const DiskRecord = S.Union(
  Founding,
  /** Replaces all transactions after the zxid `after`. */
  variant("transactions", { after: Zxid, written: S.Array(Transaction) }),
  /**
   * Where ZooKeeper fsyncs its transaction log. Its epochs have files of their own, so that only
   * this orders them after the transactions. A host with one log keeps that order anyway.
   */
  variant("force", {}),
  /** ZAB's acceptedEpoch: the last epoch that the server accepted. It rejects older leaders. */
  variant("accepted-epoch", { epoch: Natural }),
  /** ZAB's currentEpoch: the last epoch in which the server synchronized with the leader. */
  variant("current-epoch", { epoch: Natural }),
  /** The last piece of a snapshot replaces all transactions. */
  SnapshotPiece,
);
export type DiskRecord = typeof DiskRecord.Type;

/** A batch of the transactions with which the leader's epoch starts. */
const Difference = variant("difference", {
  epoch: Natural,
  /**
   * ZooKeeper's DIFF, TRUNC or SNAP. With `snapshot` the leader cannot tell where the two logs
   * diverge, and sends all that it has. Batches after the first are `diff`.
   */
  by: S.Literal("diff", "truncation", "snapshot"),
  /** Unless this is a `diff`, the leader lacks all of the follower's transactions after this. */
  after: Zxid,
  /** The transaction that precedes `missing` in the leader's history. */
  previous: Zxid,
  missing: S.Array(Transaction),
  isLast: S.Boolean,
});
export type Difference = typeof Difference.Type;

/** A message from the leader to a follower. */
const LeaderMessage = S.Union(
  variant("leader-info", { epoch: Natural, attempt: Natural }),
  SnapshotPiece,
  Difference,
  /** ZAB's NEWLEADER: ends the transfer of the transactions with which the new epoch starts. */
  variant("new-leader", { epoch: Natural }),
  /** ZAB's UPTODATE: the follower delivers up to `committed`, and may serve clients. */
  variant("up-to-date", { epoch: Natural, committed: Zxid }),
  variant("proposal", { transaction: Transaction }),
  variant("commit", { zxid: Zxid }),
  /** A heartbeat. Its `round` confirms the reads that arrived before it was sent. */
  variant("ping", { round: Natural }),
  ReadIndex,
);
export type LeaderMessage = typeof LeaderMessage.Type;

/** A message from a follower to the leader. */
const LearnerMessage = S.Union(
  /**
   * ZooKeeper opens a connection for each attempt to follow. Here attempts share an ordered link,
   * and a follower ignores everything before the `leader-info` that repeats this `attempt`.
   */
  variant("follower-info", { acceptedEpoch: Natural, attempt: Natural }),
  /** `currentEpoch` is null if the follower had already accepted this epoch: it counts only once. */
  variant("epoch-accepted", { epoch: Natural, currentEpoch: S.NullOr(Natural), last: Zxid }),
  /** Flow control: the pieces that have arrived, or null once the follower has the snapshot. */
  variant("snapshot-ack", { received: S.NullOr(Natural) }),
  /** Flow control: the follower has the leader's history up to `zxid`. */
  variant("difference-ack", { zxid: Zxid }),
  /** ZAB's ACK: the transaction is durable on the follower. Counter 0 acknowledges NEWLEADER. */
  variant("ack", { zxid: Zxid }),
  variant("pong", { round: Natural }),
  ReadRequest,
);
export type LearnerMessage = typeof LearnerMessage.Type;

/** A prospective leader sends `leading` to make the other servers connect. */
const Content = S.Union(
  variant("leading", {}),
  ...LeaderMessage.members,
  ...LearnerMessage.members,
);
export type Content = typeof Content.Type;

export type Message = Addressed & Content;

export const ZabMessage = S.Union(Notification, ...Content.members);

export interface ZabTypes extends LogTypes {
  readonly message: typeof ZabMessage.Type;
  readonly record: DiskRecord;
}

/** What a method of `Zab` asks of the host. */
export type Effects = Partial<Output<ZabTypes>>;
