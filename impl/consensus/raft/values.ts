/** Message, disk record and output types of Raft. The application chooses their encoding. */
import type { Addressed, Step } from "../../step.ts";
import type { ReadMessage } from "../reads.ts";

/** An opaque client command or serialized state machine. Raft looks only at its length. */
export type Command = string | Uint8Array;

/** The index and term that identify a log entry. */
export interface Position {
  readonly index: number;
  readonly term: number;
}

/** The log position before the first entry. */
export const START: Position = { index: 0, term: 0 };

export interface Membership {
  readonly voters: readonly number[];
  /**
   * The old voters during joint consensus, which needs majorities of both sets; otherwise empty.
   */
  readonly outgoing: readonly number[];
  /** Non-voting servers that receive the log, such as new servers that are catching up. */
  readonly learners: readonly number[];
}

export type EntryContent =
  | { readonly kind: "command"; readonly command: Command }
  | { readonly kind: "membership"; readonly membership: Membership }
  /** A no-op entry lets a new leader commit the entries of earlier terms. */
  | { readonly kind: "no-op" };

export type Entry = Position & EntryContent;

/** A snapshot, which replaces all log entries up to and including its index. */
export interface Snapshot extends Position {
  readonly membership: Membership;
  /** The serialized state machine, or the name of a file that contains it. */
  readonly state: Command;
}

/**
 * A durable record. Recovery replays the records in order; it needs only the last term and vote
 * (kind `ballot`), the last snapshot, and the entries after it.
 */
export type DiskRecord =
  | { readonly kind: "ballot"; readonly term: number; readonly votedFor: number | null }
  /** Replaces all log entries after the index `after`. */
  | { readonly kind: "entries"; readonly after: number; readonly entries: readonly Entry[] }
  /** A snapshot replaces the log entries it covers, or the whole log if that lacks the last one. */
  | { readonly kind: "snapshot"; readonly snapshot: Snapshot };

/** A leader's messages carry its latest heartbeat round number, and responses echo it. */
interface Round {
  readonly round: number;
}

/**
 * Raft's RequestVote. A `pre-vote` checks whether the receiver would grant its vote in the
 * message's term, without changing any state. A `transfer` is an election started by a leadership
 * transfer.
 */
export interface VoteRequest {
  readonly kind: "vote-request";
  readonly campaignType: "pre-vote" | "vote" | "transfer";
  readonly last: Position;
}

/** A granted vote. A server that denies its vote sends no such message. */
export interface Vote {
  readonly kind: "vote";
  readonly campaignType: VoteRequest["campaignType"];
}

/** Notifies the sender of a stale request that there is a newer term. */
interface NewerTerm {
  readonly kind: "newer-term";
}

/** Raft's AppendEntries. Without entries it is a heartbeat. */
export interface Append extends Round {
  readonly kind: "append";
  readonly after: Position;
  readonly entries: readonly Entry[];
  readonly commit: number;
}

/** A successful AppendEntries response: the follower's log matches the leader's up to `index`. */
export interface Appended extends Round {
  readonly kind: "appended";
  readonly index: number;
}

/**
 * An AppendEntries rejection: the follower has no matching entry at `index`. The logs may match up
 * to `hint`.
 */
export interface Refused extends Round {
  readonly kind: "refused";
  readonly index: number;
  readonly hint: Position;
}

export interface Install extends Round {
  readonly kind: "install";
  readonly snapshot: Snapshot;
}

/** TimeoutNow: makes the target of a leadership transfer start an election immediately. */
interface TimeoutNow {
  readonly kind: "timeout-now";
}

export type Content =
  | VoteRequest
  | Vote
  | NewerTerm
  | Append
  | Appended
  | Refused
  | Install
  | TimeoutNow
  | ReadMessage;

/** The sender's term; in a pre-vote, the term that the election would have. */
export interface Termed {
  readonly term: number;
}

export type Message = Addressed & Termed & Content;

/**
 * The I/O that the caller must perform, in this order: fsync the records, send the messages,
 * install the snapshot in the state machine, apply the entries, serve the reads. The I/O for
 * several inputs may be batched, provided that all records are fsynced first.
 */
export interface Effects extends Step<Message, DiskRecord> {
  /**
   * Disk records that need not be durable before the messages are sent. The caller writes them in
   * order, after `records`, and then calls `synced`. Empty unless `syncsLater` is set.
   */
  readonly later: readonly DiskRecord[];
  readonly installed: Snapshot | null;
  readonly committed: readonly Entry[];
  /** The ids of reads that the state machine may serve now. */
  readonly reads: readonly number[];
  /** Whether the caller must reset the lease timer and the election timer. */
  readonly restartsTimer: boolean;
}
