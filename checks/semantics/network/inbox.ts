/**
 * The network as one inbox for each receiver. An inbox is a list of envelope ids in canonical
 * order, so that equal inboxes are equal lists: by sender; of one sender first the unordered
 * messages by their bytes, then the queue in order of sending. In rounds, all envelopes of a round
 * leave together.
 */
import type { NetworkKind } from "../../../models/language/protocol.ts";
import { isInOrder } from "../../model/network-kinds.ts";

/** Access to the envelopes whose ids are in an inbox. */
export interface Envelopes {
  /** By sender, then by canonical bytes. Zero only for the same envelope. */
  readonly compare: (a: number, b: number) => number;
  readonly sender: (envelope: number) => number;
  readonly tag: (envelope: number) => number;
  /** The kind of network that carries it. */
  readonly kind: (envelope: number) => NetworkKind;
  /** Whether any of them may never arrive, so that a later one of its queue may. */
  readonly isLossy: boolean;
}

export type Inbox = readonly number[] | Int32Array;

/** The inbox after an envelope has been sent to it. */
export const enter = (inbox: Inbox, envelope: number, envelopes: Envelopes): Inbox => {
  const kind = envelopes.kind(envelope);
  if (kind === "latest") {
    const older = inbox.findIndex((other: number) => isSameRegister(other, envelope, envelopes));
    if (older >= 0) return put(without(inbox, older), envelope, envelopes);
  }
  if (kind === "set" && inbox.includes(envelope)) return inbox;
  return put(inbox, envelope, envelopes);
};

const put = (inbox: Inbox, envelope: number, { compare, sender, kind }: Envelopes): Inbox => {
  const from = sender(envelope);
  const isQueued = isInOrder(kind(envelope));
  const isAfter = (other: number): boolean => {
    if (sender(other) !== from) return sender(other) > from;
    return !isQueued && (isInOrder(kind(other)) || compare(other, envelope) > 0);
  };
  let at = inbox.length;
  while (at > 0 && isAfter(inbox[at - 1]!)) at--;
  return spliced(inbox, at, at, envelope);
};

/** A copy of the inbox with `from..to` replaced. */
const spliced = (inbox: Inbox, from: number, to: number, ...instead: readonly number[]): Inbox => {
  const after = new Int32Array(inbox.length - (to - from) + instead.length);
  after.set(inbox.slice(0, from));
  after.set(instead, from);
  after.set(inbox.slice(to), from + instead.length);
  return after;
};

const isSameRegister = (a: number, b: number, { sender, tag, kind }: Envelopes): boolean =>
  kind(a) === "latest" && sender(a) === sender(b) && tag(a) === tag(b);

/**
 * Whether the envelope at an index may be delivered next. Of equal copies only the first may: the
 * others lead to the same state, or in a lossy queue to one with fewer messages in flight.
 */
export const isDeliverable = (inbox: Inbox, at: number, envelopes: Envelopes): boolean => {
  const here = inbox[at]!;
  if (!isInOrder(envelopes.kind(here))) return at === 0 || inbox[at - 1] !== here;
  const earlier = earlierInQueue(inbox, at, envelopes);
  return envelopes.isLossy ? !earlier.includes(here) : earlier.length === 0;
};

/** The envelopes before one in its queue; in a lossy network, its delivery loses them. */
export const earlierInQueue = (
  inbox: Inbox,
  at: number,
  { sender, kind }: Envelopes,
): readonly number[] => {
  if (!isInOrder(kind(inbox[at]!))) return [];
  const isAhead = (other: number): boolean =>
    isInOrder(kind(other)) && sender(other) === sender(inbox[at]!);
  return Array.from(inbox.slice(0, at)).filter(isAhead);
};

/** Indices of the envelopes that may be delivered next. */
export const deliverable = (inbox: Inbox, envelopes: Envelopes): readonly number[] =>
  Array.from(inbox.keys()).filter((at) => isDeliverable(inbox, at, envelopes));

/** The inbox after a delivery. A `set` network keeps what it delivers. */
export const leave = (inbox: Inbox, at: number, envelopes: Envelopes): Inbox => {
  if (envelopes.kind(inbox[at]!) === "set") return inbox;
  const lost = envelopes.isLossy ? earlierInQueue(inbox, at, envelopes).length : 0;
  return spliced(inbox, at - lost, at + 1);
};

/** The inbox after a loss. */
export const without = (inbox: Inbox, at: number): Inbox => spliced(inbox, at, at + 1);

/** The inbox after a duplication; the copy comes right behind the original. */
export const twice = (inbox: Inbox, at: number): Inbox => spliced(inbox, at, at, inbox[at]!);
