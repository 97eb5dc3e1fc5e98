/** The messages of PBFT's replicas and clients, and the records of a replica's log. */
import { Bytes, Natural, Schema as S, variant } from "../../codec.ts";
import type { Addressed } from "../../core.ts";
import { Founding } from "../../parts/founding.ts";

/** SHA-256 in hex. The fixed length bounds the memory that votes take. */
const Digest = S.String.pipe(S.length(64));

/** PBFT's timestamp: a client numbers its requests from 1 in each of its incarnations. */
const Timestamp = S.Struct({ incarnation: Natural, number: Natural });
type Timestamp = typeof Timestamp.Type;

/** Whether a timestamp is later than another one, if there is one. */
export const isAfter = (timestamp: Timestamp, other: Timestamp | undefined): boolean =>
  other === undefined ||
  (timestamp.incarnation - other.incarnation || timestamp.number - other.number) > 0;

export const isSame = (timestamp: Timestamp, other: Timestamp): boolean =>
  timestamp.incarnation === other.incarnation && timestamp.number === other.number;

const Request = S.Struct({
  client: Natural,
  ...Timestamp.fields,
  operation: S.String,
  signature: Bytes,
});
export type Request = typeof Request.Type;

/** The requests under one sequence number, in order. Empty for a view change's null request. */
const Batch = S.Array(Request);
export type Batch = typeof Batch.Type;

export const lengthOf = (batch: Batch): number =>
  batch.reduce((sum, { operation }) => sum + operation.length, 0);

const Signature = S.Struct({ by: Natural, signature: Bytes });
export type Signature = typeof Signature.Type;

/** The digest of a batch or of a state, and its sequence number. */
const AtSlot = S.Struct({ slot: Natural, digest: Digest });
export type AtSlot = typeof AtSlot.Type;

/** A stable checkpoint: proof that a quorum had the same state after a sequence number. */
const Checkpoint = S.Struct({ ...AtSlot.fields, signatures: S.Array(Signature) });
export type Checkpoint = typeof Checkpoint.Type;

/**
 * A prepared certificate: proof that a quorum has prepared a batch. It has only the batch's digest,
 * so that a view change is small however large the requests are.
 */
const Certificate = S.Struct({ view: Natural, ...Checkpoint.fields });
export type Certificate = typeof Certificate.Type;

/**
 * A replica's stable checkpoint and prepared certificates. Its signature covers their contents, but
 * not their proofs.
 */
const ViewChange = S.Struct({
  view: Natural,
  stable: S.NullOr(Checkpoint),
  prepared: S.Array(Certificate),
  ...Signature.fields,
});
export type ViewChange = typeof ViewChange.Type;

/** Identifies a snapshot: `digest` ends the hash chain of its `count` chunks. */
const SnapshotId = S.Struct({ ...AtSlot.fields, count: Natural });
export type SnapshotId = typeof SnapshotId.Type;

/** An executed batch, as a link of the hash chain whose digests the checkpoints sign. */
const Entry = S.Struct({ previous: Digest, snapshot: S.NullOr(SnapshotId), batch: Batch });
export type Entry = typeof Entry.Type;

const Ordering = S.Union(
  variant("pre-prepare", { view: Natural, slot: Natural, batch: Batch }),
  variant("prepare", { view: Natural, ...AtSlot.fields, ...Signature.fields }),
  /** A commit is never forwarded as proof, so it is not signed. */
  variant("commit", { view: Natural, ...AtSlot.fields }),
);
export type Ordering = typeof Ordering.Type;

/** What a replica has signed to leave a view, or has accepted to enter one. */
const ViewStart = S.Union(
  variant("view-change", { change: ViewChange }),
  variant("new-view", { view: Natural, changes: S.Array(ViewChange) }),
);
export type ViewStart = typeof ViewStart.Type;

const Stable = variant("stable", { stable: Checkpoint });
const SlotBatch = variant("batch", { slot: Natural, batch: Batch });

/** The messages that a `Replica` handles. */
const Content = S.Union(
  ...Ordering.members,
  variant("checkpoint", { ...AtSlot.fields, ...Signature.fields }),
  Stable,
  ...ViewStart.members,
  SlotBatch,
);
export type Content = typeof Content.Type;

/** A replica's heartbeat, from which the others see what to retransmit (Castro's thesis, 5.2). */
const Status = variant("status", {
  view: Natural,
  isChanging: S.Boolean,
  /** Whether the sender's view-change timer has expired. */
  suspects: S.Boolean,
  /** The view of the latest view-change that the sender has from each replica. */
  changes: S.Array(Natural),
  /**
   * The sender needs no checkpoint up to `low`, no vote up to `settled`, and no pre-prepare up to
   * `ordered`.
   */
  low: Natural,
  settled: Natural,
  ordered: Natural,
  /** The batches that a new view has re-proposed, and that the sender lacks. */
  wanted: S.Array(AtSlot),
});
export type Status = typeof Status.Type;

/** Requests the entries from `last` down to just above `after`, or else a snapshot's chunks. */
const Fetch = variant("fetch", { last: Natural, after: Natural, snapshot: S.NullOr(SnapshotId) });
export type Fetch = typeof Fetch.Type;

/** The response to a fetch. It lists the last link first, since each one proves the one before. */
const Fetched = S.Union(
  variant("entries", { entries: S.Array(Entry) }),
  variant("chunks", { chunks: S.Array(S.Struct({ previous: Digest, text: S.String })) }),
);
export type Fetched = typeof Fetched.Type;

const Reply = variant("reply", { ...Timestamp.fields, result: S.String });
export type Reply = typeof Reply.Type;

export const PbftMessage = S.Union(
  ...Content.members,
  variant("request", { request: Request }),
  Reply,
  Status,
  Fetch,
  ...Fetched.members,
);
export type PbftMessage = typeof PbftMessage.Type;

export type Message = Addressed & PbftMessage;

export const PbftRecord = S.Union(
  Founding,
  ...ViewStart.members,
  Stable,
  SlotBatch,
  /** The replica's prepare vote in the current view. */
  variant("accepted", AtSlot.fields),
  /** The replica's commit vote, with the prepared certificate that justifies it. */
  variant("prepared", { certificate: Certificate }),
  variant("executed", AtSlot.fields),
  variant("chunk", { text: S.String }),
  /** Installs the `count` chunks before it, so that a torn snapshot has no effect. */
  variant("snapshot", { count: Natural }),
);
export type PbftRecord = typeof PbftRecord.Type;
