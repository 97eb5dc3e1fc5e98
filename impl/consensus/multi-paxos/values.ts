/** Message, disk record and output types of Multi-Paxos. The application chooses their encoding. */
import type { Addressed, Step } from "../../step.ts";
import type { ReadMessage } from "../reads.ts";

/**
 * A client request. Clients number their requests from 1, and retry each with the same number until
 * they get a response; only then do they send the next.
 */
export interface Request {
  readonly client: number;
  readonly number: number;
  readonly command: string | Uint8Array;
}

/** The client requests chosen together as one log entry. An empty batch is a no-op. */
export type Batch = readonly Request[];

export const NO_OP: Batch = [];

export interface Entry {
  readonly slot: number;
  readonly batch: Batch;
}

export interface Proposal extends Entry {
  readonly ballot: number;
}

/** A snapshot, which replaces all log slots up to and including `slot`. */
export interface Snapshot {
  readonly slot: number;
  /** The number of each client's last applied request, for deduplication. */
  readonly clients: readonly (readonly [client: number, number: number])[];
  /** The serialized state machine, or the name of a file that contains it. */
  readonly state: string | Uint8Array;
}

/** The initial, empty snapshot. */
export const START: Snapshot = { slot: 0, clients: [], state: "" };

/**
 * A durable record. Recovery replays the records in order; it needs only the last promise, the last
 * snapshot, and the last proposal for each later slot.
 */
export type DiskRecord =
  | { readonly kind: "promised"; readonly ballot: number }
  | ({ readonly kind: "accepted" } & Proposal)
  /** A snapshot on disk replaces the accepted proposals of all log slots that it covers. */
  | { readonly kind: "snapshot"; readonly snapshot: Snapshot };

/** Paxos phase 1a: requests a promise, and all proposals accepted in slot `first` or later. */
interface Prepare {
  readonly kind: "prepare";
  readonly ballot: number;
  readonly first: number;
}

export interface Promised {
  readonly kind: "promise";
  readonly ballot: number;
  /** The acceptor's snapshot, if some of the requested log slots were compacted; otherwise null. */
  readonly snapshot: Snapshot | null;
  readonly accepted: readonly Proposal[];
}

interface Accepted {
  readonly kind: "accepted";
  readonly ballot: number;
  readonly slot: number;
}

/** A rejection, which notifies a stale leader of the higher promised ballot. */
interface Refused {
  readonly kind: "refused";
  readonly promised: number;
}

/** A leader's heartbeat, with the first log slot whose chosen value the leader has not learned. */
export interface Heartbeat {
  readonly kind: "heartbeat";
  readonly ballot: number;
  readonly round: number;
  readonly firstUnknown: number;
  /** Retransmitted proposals that the receiver has not acknowledged. Each gets a response. */
  readonly open: readonly Proposal[];
}

/** Acknowledges a heartbeat: the sender has not promised a higher ballot. */
interface HeartbeatAck {
  readonly kind: "heard";
  readonly ballot: number;
  readonly round: number;
}

/** A lagging server's request for the chosen values from log slot `firstUnknown` onward. */
interface CatchUpRequest {
  readonly kind: "behind";
  readonly firstUnknown: number;
}

interface Install {
  readonly kind: "install";
  readonly snapshot: Snapshot;
}

export type Content =
  | Prepare
  | Promised
  | ({ readonly kind: "accept" } & Proposal)
  | Accepted
  | Refused
  | ({ readonly kind: "chosen" } & Entry)
  | Heartbeat
  | HeartbeatAck
  | CatchUpRequest
  | Install
  | ReadMessage;

export type Message = Addressed & Content;

/**
 * The I/O that the caller must perform, in this order: fsync the records, send the messages,
 * install the snapshot in the state machine, apply the requests, serve the reads.
 */
export interface Effects extends Step<Message, DiskRecord> {
  readonly installed: Snapshot | null;
  /**
   * Requests to apply, in log order. A request that was chosen more than once appears only once.
   */
  readonly applied: readonly Request[];
  /** The ids of reads that the state machine may serve now. */
  readonly reads: readonly number[];
  /** Whether the caller must reset the lease timer and the timer that detects a failed leader. */
  readonly restartsTimer: boolean;
}
