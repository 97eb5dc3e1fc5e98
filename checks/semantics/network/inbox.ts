/**
 * The network, modelled as one inbox per receiver. An inbox is a list of message ids in canonical
 * order, so that equal inboxes are equal lists: by sender, and per sender first the unordered
 * messages by their bytes, then the FIFO queue in send order. In synchronous models, all messages
 * of a round are removed together.
 */
import type { NetworkKind } from "../../../models/language/protocol.ts";
import { isInOrder } from "../../model/network-kinds.ts";

/** Accessors for the interned messages in an inbox. */
export interface Envelopes {
  /**
   * Orders messages by sender, then by canonical bytes. Returns zero only for identical messages.
   */
  readonly compare: (a: number, b: number) => number;
  readonly sender: (envelope: number) => number;
  readonly tag: (envelope: number) => number;
  /** Returns the kind of network that carries a message. */
  readonly kind: (envelope: number) => NetworkKind;
  /**
   * Whether any message may be lost, so that a later message in its queue can be delivered first.
   */
  readonly isLossy: boolean;
}

export type Inbox = readonly number[] | Int32Array;

/** Returns the inbox after a message is sent to it. */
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
 * Whether the message at an index can be delivered next. Only the first of several equal copies
 * can: the others lead to the same state or, in a lossy queue, to one with fewer messages in
 * flight.
 */
export const isDeliverable = (inbox: Inbox, at: number, envelopes: Envelopes): boolean => {
  const here = inbox[at]!;
  if (!isInOrder(envelopes.kind(here))) return at === 0 || inbox[at - 1] !== here;
  const earlier = earlierInQueue(inbox, at, envelopes);
  return envelopes.isLossy ? !earlier.includes(here) : earlier.length === 0;
};

/**
 * Returns the messages ahead of a message in its FIFO queue. In a lossy network, delivering the
 * message drops them.
 */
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

/** Returns the indices of the messages that can be delivered next. */
export const deliverable = (inbox: Inbox, envelopes: Envelopes): readonly number[] =>
  Array.from(inbox.keys()).filter((at) => isDeliverable(inbox, at, envelopes));

/**
 * Whether a network discards a message that its rule declines. Only `fifo` does, so that the message
 * does not block its queue; all others keep it in flight.
 */
export const discardsDeclined = (kind: NetworkKind): boolean => kind === "fifo";

/** Returns the inbox after a delivery. A `set` network keeps delivered messages for redelivery. */
export const leave = (inbox: Inbox, at: number, envelopes: Envelopes): Inbox => {
  if (envelopes.kind(inbox[at]!) === "set") return inbox;
  const lost = envelopes.isLossy ? earlierInQueue(inbox, at, envelopes).length : 0;
  return spliced(inbox, at - lost, at + 1);
};

/** Returns the inbox after a message is lost. */
export const without = (inbox: Inbox, at: number): Inbox => spliced(inbox, at, at + 1);

/** Returns the inbox after a message is duplicated, with the copy directly behind the original. */
export const twice = (inbox: Inbox, at: number): Inbox => spliced(inbox, at, at, inbox[at]!);
