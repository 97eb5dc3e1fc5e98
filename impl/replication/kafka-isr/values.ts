/** Messages, disk records and requests of a Kafka partition's replicas and controller. */
import { Natural, Positive, Schema as S, Text, variant } from "../../codec.ts";
import type { Addressed } from "../../core.ts";
import type { Step } from "../../step.ts";

/** A record of a Kafka log, with the epoch of the leader that appended it. Its index is its offset. */
const Entry = S.Struct({ epoch: Natural, data: Text });
export type Entry = typeof Entry.Type;

/** A leader epoch and the offset after its last record. */
const EpochEnd = S.Struct({ epoch: Natural, end: Natural });
export type EpochEnd = typeof EpochEnd.Type;

/** The in-sync replicas (ISR), from which the next leader is elected. */
const isr = S.Array(Natural);

/**
 * A partition's state, as its controller decides it. Every election increments `epoch`, and every
 * change `version`.
 */
const Partition = variant("partition", { leader: Natural, epoch: Natural, isr, version: Natural });
export type Partition = typeof Partition.Type;

/** The follower's log end offset, and the epoch of its last record (0 if the log is empty). */
const Fetch = variant("fetch", { epoch: Natural, offset: Natural, lastEpoch: Natural });
export type Fetch = typeof Fetch.Type;

const Fetched = variant("fetched", {
  epoch: Natural,
  /** The offset of the fetch request, at which the returned records start. */
  offset: Natural,
  entries: S.Array(Entry),
  highWatermark: Natural,
  /** Set if the follower's log diverges from the leader's, in which case it must truncate. */
  diverging: S.NullOr(EpochEnd),
});
export type Fetched = typeof Fetched.Type;

/** A change of the ISR, based on this version of the partition's state. */
const AlterIsr = variant("alter-isr", { isr, version: Natural });
export type AlterIsr = typeof AlterIsr.Type;

/** The leader of this epoch has restarted, and needs a new one. */
const Restarted = variant("restarted", { epoch: Natural });

export const Content = S.Union(Partition, Fetch, Fetched, AlterIsr, Restarted);
export type Content = typeof Content.Type;

export type Message = Addressed & Content;

/** Recovery replays all records in order. */
export const DiskRecord = S.Union(
  variant("leader", { leader: Natural, epoch: Natural }),
  /** Replaces all log entries from `offset` onward. */
  variant("entries", { offset: Natural, entries: S.Array(Entry) }),
  variant("high-watermark", { highWatermark: Natural }),
  /** The controller's only record. */
  Partition,
);
export type DiskRecord = typeof DiskRecord.Type;

export type Effects = Step<Message, DiskRecord>;

export const Request = S.Union(
  /** On the leader. Done once all in-sync replicas have the record. */
  variant("produce", { data: Text }),
  /** On any replica: some of the acknowledged records from this offset, as far as it knows them. */
  variant("consume", { offset: Natural }),
);

export interface KafkaTypes {
  readonly message: Content;
  readonly record: DiskRecord;
  readonly request: typeof Request.Type;
  /** The records that were produced or consumed, and the offset of the first. */
  readonly result: { readonly offset: number; readonly records: readonly string[] };
}

export const Options = S.Struct({
  /** The controller's node; null for the highest. All others are replicas. */
  controller: S.NullOr(Natural),
  /** The leader of the first epoch; null for the lowest replica. */
  leader: S.NullOr(Natural),
  /** Kafka's `min.insync.replicas`: with a smaller ISR (leader included), nothing is acknowledged. */
  minInSync: Positive,
  /** The maximum total length of the records in a fetch response; a longer record is sent alone. */
  fetchLengthMax: S.Int.pipe(S.between(1, 2 ** 20)),
  /** Whether a leader holds back an empty response until its next tick. Otherwise followers spin. */
  longPoll: S.Boolean,
  /** The milliseconds after which a node repeats what may have been ignored. */
  tick: Positive,
  /** The milliseconds after which a silent follower leaves the ISR, and a lost leader is replaced. */
  timeout: Positive,
});
export type Options = typeof Options.Type;

/** Who plays which role. */
export interface Roles {
  readonly controller: number;
  readonly replicas: readonly number[];
}
