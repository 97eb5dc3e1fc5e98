/** Message and disk record types of a Kafka partition's replicas and controller. */
import type { Addressed, Step } from "../../step.ts";

/** A record of a Kafka log. Its offset is its index in the log. */
export interface Entry {
  /** The epoch of the leader that appended the record. */
  readonly epoch: number;
  /** The producer's opaque payload. Replication looks only at its length. */
  readonly data: string | Uint8Array;
}

/** A leader epoch and the offset after its last record. */
export interface EpochEnd {
  readonly epoch: number;
  readonly end: number;
}

/** A Kafka partition's state, as its controller decides it. Every change increments `version`. */
export interface Partition {
  readonly leader: number;
  /** The leader epoch, which every election increments. */
  readonly epoch: number;
  /** The in-sync replicas (ISR), from which the next leader is elected. */
  readonly isr: readonly number[];
  readonly version: number;
}

export interface Fetch {
  readonly kind: "fetch";
  readonly epoch: number;
  /** The follower's log end offset, and the epoch of its last record (0 if the log is empty). */
  readonly offset: number;
  readonly lastEpoch: number;
}

export interface Fetched {
  readonly kind: "fetched";
  readonly epoch: number;
  /** The offset of the fetch request, at which the returned records start. */
  readonly offset: number;
  readonly entries: readonly Entry[];
  readonly highWatermark: number;
  /** Set if the follower's log diverges from the leader's, in which case it must truncate. */
  readonly diverging: EpochEnd | null;
}

export interface AlterIsr {
  readonly kind: "alter-isr";
  readonly isr: readonly number[];
  /** The version of the Kafka partition's state on which this in-sync replica change is based. */
  readonly version: number;
}

export type Content = ({ readonly kind: "partition" } & Partition) | Fetch | Fetched;

export type Message = Addressed & (Content | AlterIsr);

/** A durable record of a replica. Recovery replays all records in order. */
export type DiskRecord =
  | { readonly kind: "leader"; readonly leader: number; readonly epoch: number }
  /** Replaces all log entries from `offset` onward. */
  | { readonly kind: "entries"; readonly offset: number; readonly entries: readonly Entry[] }
  /** A checkpoint of Kafka's high watermark. Some may be skipped, since a stale value is safe. */
  | { readonly kind: "high-watermark"; readonly highWatermark: number };

/**
 * The caller writes the records and then sends the messages. It need not fsync log entries,
 * provided that a replica that may have lost some leaves the in-sync set before it restarts.
 */
export type Effects = Step<Message, DiskRecord>;
