/** The messages and disk records of Multi-Paxos. */
import { Natural, Schema as S, TextOrBytes, variant } from "../../codec.ts";
import { Founding } from "../../parts/founding.ts";
import { ReadIndex, ReadRequest } from "../reads.ts";
import type { LogTypes } from "../replicated-log.ts";
import { Piece } from "../snapshot-transfer.ts";

/** The commands chosen together as one log entry. An empty batch is a no-op. */
const Batch = S.Array(TextOrBytes);
export type Batch = typeof Batch.Type;

export const NO_OP: Batch = [];

/** Slots count from 1. */
const Slot = S.Number.pipe(
  S.filter((slot) => Number.isSafeInteger(slot) && slot >= 1, { description: "a slot from 1" }),
);

const Entry = S.Struct({ slot: Slot, batch: Batch });
export type Entry = typeof Entry.Type;

const Proposal = S.Struct({ ...Entry.fields, ballot: Natural });
export type Proposal = typeof Proposal.Type;

/** Replaces all slots up to and including `slot`. */
export interface Snapshot {
  readonly slot: number;
  /** The client table as JSON, and then the chunks of the state machine. */
  readonly chunks: readonly string[];
}

export const DiskRecord = S.Union(
  Founding,
  variant("promised", { ballot: Natural }),
  variant("accepted", Proposal.fields),
  /** The proposals that are accepted in these slots, at this point of the log, are chosen. */
  variant("chosen", { first: Slot, last: Slot }),
  /** A chosen entry that this server has not accepted. */
  variant("learned", Entry.fields),
  variant("snapshot", { piece: Piece }),
);
export type DiskRecord = typeof DiskRecord.Type;

export const Message = S.Union(
  /** Pre-vote: asks whether the receiver would promise. `first` is the first unknown slot. */
  variant("canvass", { ballot: Natural, first: Slot }),
  variant("endorse", { ballot: Natural, promised: Natural }),
  /** Phase 1a: requests a promise, and the proposals accepted in slot `first` or later. */
  variant("prepare", { ballot: Natural, first: Slot }),
  /** Phase 1b, in ascending order of slots. It counts only with its last page. */
  variant("promise", { ballot: Natural, accepted: S.Array(Proposal), hasMore: S.Boolean }),
  /** Requests the next page of a promise. */
  variant("continue", { ballot: Natural, first: Slot }),
  variant("accept", Proposal.fields),
  variant("accepted", { ballot: Natural, slot: Slot }),
  /** A rejection, which notifies a stale leader of the higher promised ballot. */
  variant("refused", { promised: Natural }),
  /** The proposal of this ballot is chosen. A server that lacks it catches up later. */
  variant("chosen", { ballot: Natural, slot: Slot }),
  /** `open` repeats entries that the receiver has not acknowledged. Each gets a response. */
  variant("heartbeat", {
    ballot: Natural,
    round: Natural,
    firstUnknown: Slot,
    open: S.Array(Entry),
  }),
  /** Acknowledges a heartbeat: the sender has not promised a higher ballot. */
  variant("heard", { ballot: Natural, round: Natural }),
  /** A lagging server's request, and the response: chosen entries or a piece of a snapshot. */
  variant("behind", { firstUnknown: Slot }),
  variant("entries", { entries: S.Array(Entry), firstUnknown: Slot }),
  variant("piece", { ballot: Natural, piece: Piece }),
  variant("received", { ballot: Natural, index: Natural, count: Natural }),
  ReadRequest,
  ReadIndex,
);
export type Message = typeof Message.Type;

export type MessageOf<Kind extends Message["kind"]> = Extract<Message, { readonly kind: Kind }>;

export interface MultiPaxosTypes extends LogTypes {
  readonly message: Message;
  readonly record: DiskRecord;
}
