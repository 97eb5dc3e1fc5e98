/** The messages, disk records and effects of Raft, with their schemas. */
import { Natural, Schema as S, TextOrBytes, variant } from "../../codec.ts";
import type { Addressed } from "../../core.ts";
import { Founding } from "../../parts/founding.ts";
import type { Step } from "../../step.ts";
import { ReadIndex, ReadRequest } from "../reads.ts";
import { Piece } from "../snapshot-transfer.ts";

/** The index and term that identify a log entry. */
const Position = S.Struct({ index: Natural, term: Natural });
export type Position = typeof Position.Type;

/** The log position before the first entry. */
export const START: Position = { index: 0, term: 0 };

const Membership = S.Struct({
  voters: S.Array(Natural),
  /** The old voters during joint consensus, which needs majorities of both sets; otherwise empty. */
  outgoing: S.Array(Natural),
  /** Non-voting servers that receive the log, such as new servers that are catching up. */
  learners: S.Array(Natural),
  /** The latest servers that have ceased to be members. Leaders inform them of that. */
  removed: S.Array(Natural),
});
export type Membership = typeof Membership.Type;

const Entry = S.Union(
  variant("command", { ...Position.fields, command: TextOrBytes }),
  variant("membership", { ...Position.fields, membership: Membership }),
  /** A no-op entry lets a new leader commit the entries of earlier terms. */
  variant("no-op", Position.fields),
);
export type Entry = typeof Entry.Type;

/**
 * A schema filter: true if the entries are numbered consecutively from `after + 1`, or else an
 * error.
 */
const checkIndexes = (after: number, entries: readonly Entry[]): true | string =>
  entries.every(({ index }, at) => index === after + at + 1) ||
  `the entries do not follow index ${after}`;

/** A snapshot, which replaces all log entries up to and including its index. */
export interface Snapshot extends Position {
  readonly membership: Membership;
  /** The serialized state machine. */
  readonly chunks: readonly string[];
}

const SnapshotPiece = S.Struct({ lastTerm: Natural, membership: Membership, piece: Piece });
export type SnapshotPiece = typeof SnapshotPiece.Type;

/** A durable record. Recovery replays the records in order. */
export const DiskRecord = S.Union(
  Founding,
  variant("ballot", { term: Natural, votedFor: S.NullOr(Natural) }),
  /** Replaces all log entries after the index `after`. Those up to `commit` are committed. */
  variant("entries", { after: Natural, entries: S.Array(Entry), commit: Natural }).pipe(
    S.filter(({ after, entries }) => checkIndexes(after, entries)),
  ),
  /**
   * With its last piece, a snapshot replaces the log entries it covers, or the whole log if that
   * lacks the last one.
   */
  variant("snapshot", SnapshotPiece.fields),
);
export type DiskRecord = typeof DiskRecord.Type;

/** Every message has its sender's term; in a pre-vote, the term that the election would have. */
const termed = <const Kind extends string, Fields extends S.Struct.Fields>(
  kind: Kind,
  fields: Fields,
) => variant(kind, { term: Natural, ...fields });

/**
 * A `pre-vote` checks whether the receiver would grant its vote in the message's term, without
 * changing any state. A `transfer` is an election started by a leadership transfer.
 */
const campaignType = S.Literal("pre-vote", "vote", "transfer");

/** A leader's messages carry its latest heartbeat round number, and responses echo it. */
const round = Natural;

export const Content = S.Union(
  /** Raft's RequestVote. */
  termed("vote-request", { campaignType, last: Position }),
  /** A granted vote. A server that denies its vote sends no such message. */
  termed("vote", { campaignType }),
  /** Notifies the sender of a stale request that there is a newer term. */
  termed("newer-term", {}),
  /** Raft's AppendEntries. Without entries it is a heartbeat. */
  termed("append", { after: Position, entries: S.Array(Entry), commit: Natural, round }).pipe(
    S.filter(({ after, entries }) => checkIndexes(after.index, entries)),
  ),
  /** The follower's log matches the leader's up to `index`. */
  termed("appended", { index: Natural, round }),
  /** The follower has no matching entry at `index`. The logs may match up to `hint`. */
  termed("refused", { index: Natural, hint: Position, round }),
  /** Notifies a waiting follower that an entry is committed. It has no response. */
  termed("commit", { upTo: Position }),
  /** Raft's InstallSnapshot. The response to the last piece is `appended`. */
  termed("install", { ...SnapshotPiece.fields, round }),
  /** The follower has the first `received` pieces of the snapshot up to `index`. */
  termed("installing", { index: Natural, received: Natural, round }),
  /** TimeoutNow: makes the target of a leadership transfer start an election immediately. */
  termed("timeout-now", {}),
  S.Struct({ term: Natural, ...ReadRequest.fields }),
  S.Struct({ term: Natural, ...ReadIndex.fields }),
);
export type Content = typeof Content.Type;

/** The message of one kind, or of several. */
export type Of<Kind extends Content["kind"]> = Extract<Content, { readonly kind: Kind }>;

export type Message = Addressed & Content;

/**
 * The I/O that the caller must perform, in this order: fsync the records, send the messages,
 * install the snapshot in the state machine, apply the entries, serve the reads.
 */
export interface Effects extends Step<Message, DiskRecord> {
  /**
   * Disk records that need not be durable before the messages are sent. The caller writes them in
   * order, after `records`, and then calls `synced`. Empty unless `syncsLater` is set.
   */
  readonly later: readonly DiskRecord[];
  /** After a new snapshot: records that may replace all so far. */
  readonly checkpoint: readonly DiskRecord[] | undefined;
  readonly installed: Snapshot | null;
  readonly committed: readonly Entry[];
  /** The ids of reads that the state machine may serve now. */
  readonly reads: readonly number[];
  /** Whether the caller must reset the lease timer and the election timer. */
  readonly restartsTimer: boolean;
}
