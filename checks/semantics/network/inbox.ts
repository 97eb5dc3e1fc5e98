/**
 * The network, modelled as one inbox per receiver. An inbox is a list of message ids in canonical
 * order, so that equal inboxes are equal lists. It is sorted by sender, then by connection. Within
 * a connection, the unordered messages come first, sorted by their bytes, and the FIFO queue
 * follows in send order. In synchronous models, all messages of a round are removed together.
 */
import type { NetworkKind } from "../../../models/language/protocol.ts";
import { areEqual } from "../../base/collections.ts";
import { isInOrder, type Notice } from "../../model/instance/network-kinds.ts";
import type { EnvelopeTable } from "./envelopes.ts";

/** Accessors for the interned messages in an inbox. */
export type Envelopes = Pick<EnvelopeTable, "compare" | "sender" | "receiver" | "tag" | "kind"> &
  Pick<EnvelopeTable, "isLossy" | "hasNotices" | "notice" | "late" | "isAwaited" | "endOf">;

export type Inbox = readonly number[] | Int32Array;
/** An inbox that is changed in place. New ones are plain arrays, since typed arrays are slow to allocate. */
type InboxBuffer = number[] | Int32Array;

const truncated = (list: number[], length: number): Inbox => {
  while (list.length > length) list.pop();
  return list;
};

/** Returns the inbox after a message is sent to it. */
export const withMessage = (inbox: Inbox, envelope: number, envelopes: Envelopes): Inbox => {
  const list = (Array.isArray(inbox) ? inbox : [...inbox]).toSpliced(inbox.length, 0, envelope);
  return truncated(list, insertMessageInPlace(list, inbox.length, envelope, envelopes));
};

/**
 * Inserts a sent message into an inbox in place, and returns the new length. The inbox is the first
 * `length` entries of a buffer that has room for one more entry.
 */
export const insertMessageInPlace = (
  inbox: InboxBuffer,
  length: number,
  envelope: number,
  envelopes: Envelopes,
): number => {
  const kind = envelopes.kind(envelope);
  const older =
    kind === "set" || kind === "latest" ? indexOfReplaced(inbox, length, envelope, envelopes) : -1;
  const remaining = older < 0 ? length : removeRange(inbox, length, older, older + 1);

  let at = remaining;
  for (; at > 0 && isAfter(inbox[at - 1]!, envelope, envelopes); at--) inbox[at] = inbox[at - 1]!;
  inbox[at] = envelope;
  return remaining + 1;
};

/**
 * Returns the index of the message in an inbox that a newly sent message replaces, or -1. Only two
 * kinds of network replace messages: `set` keeps no duplicates, and `latest` only the newest
 * message.
 */
const indexOfReplaced = (
  inbox: InboxBuffer,
  length: number,
  sent: number,
  envelopes: Envelopes,
): number => {
  const isLatest = envelopes.kind(sent) === "latest";
  for (let at = 0; at < length; at++)
    if (isLatest ? isSameRegister(inbox[at]!, sent, envelopes) : inbox[at] === sent) return at;
  return -1;
};

/** Whether the message `other`, which is in an inbox, must come after the newly `sent` message. */
const isAfter = (other: number, sent: number, envelopes: Envelopes): boolean => {
  const { compare, sender, kind, late } = envelopes;
  if (sender(other) !== sender(sent)) return sender(other) > sender(sent);
  if (envelopes.hasNotices && late(other) !== late(sent)) return late(other) > late(sent);
  return !isInOrder(kind(sent)) && (isInOrder(kind(other)) || compare(other, sent) > 0);
};

/** Removes the messages `from..to - 1` in place, and returns the new length. */
const removeRange = (inbox: InboxBuffer, length: number, from: number, to: number): number => {
  for (let at = to; at < length; at++) inbox[from + at - to] = inbox[at]!;
  return length - (to - from);
};

const isSameRegister = (a: number, b: number, { sender, tag, kind, late }: Envelopes): boolean =>
  kind(a) === "latest" && sender(a) === sender(b) && tag(a) === tag(b) && late(a) === late(b);

/**
 * Whether the message at index `at` can be delivered next. Of several equal copies, only the first
 * counts. Delivering another copy would lead to the same state or, in a lossy queue, to a state
 * that merely has fewer messages in flight.
 * @param length the number of messages, if `inbox` is a longer buffer.
 */
export const isDeliverable = (
  inbox: Inbox,
  at: number,
  envelopes: Envelopes,
  length = inbox.length,
): boolean =>
  isNext(inbox, at, envelopes) &&
  !(envelopes.hasNotices && isBehindNotice(inbox.slice(0, length), inbox[at]!, envelopes));

const isNext = (inbox: Inbox, at: number, envelopes: Envelopes): boolean => {
  const envelope = inbox[at]!;
  if (!isInOrder(envelopes.kind(envelope))) return at === 0 || inbox[at - 1] !== envelope;
  if (!envelopes.isLossy) return at === 0 || !isSameQueue(inbox[at - 1]!, envelope, envelopes);

  // A lossy queue can deliver any message, but among equal copies only the first is offered. Look
  // for an earlier copy backwards, since it is usually close by.
  for (
    let before = at - 1;
    before >= 0 && isSameQueue(inbox[before]!, envelope, envelopes);
    before--
  )
    if (inbox[before] === envelope) return false;
  return true;
};

/**
 * Whether a message must wait because its connection is not yet re-established. The receiver learns
 * of a broken connection by a `Disconnected` message, and of a new connection by a `Reconnected`
 * message.
 * - Any other message waits until the `Reconnected` of its connection is delivered.
 * - `Reconnected` waits until a crashed sender has restarted. It also waits while the receiver has
 *   yet to handle `Disconnected` for `maxBroken` earlier connections or, with `closesFirst`, for
 *   any earlier connection.
 */
const isBehindNotice = (inbox: Inbox, envelope: number, envelopes: Envelopes): boolean => {
  const { sender, receiver, notice, late } = envelopes;
  const connectionsWith = (tag: Notice): readonly number[] =>
    [...inbox]
      .filter((other) => sender(other) === sender(envelope) && notice(other) === tag)
      .map(late);
  const unopened = connectionsWith("Reconnected");
  if (notice(envelope) !== "Reconnected") return unopened.includes(late(envelope));

  const { closesFirst, maxBroken } = envelopes.endOf(receiver(envelope), sender(envelope))!;
  const unclosed = connectionsWith("Disconnected").filter(
    (connection) => !unopened.includes(connection),
  );
  return envelopes.isAwaited(envelope) || unclosed.length >= (closesFirst ? 1 : maxBroken);
};

const isSameQueue = (a: number, b: number, { sender, kind, late }: Envelopes): boolean =>
  sender(a) === sender(b) && isInOrder(kind(a)) && isInOrder(kind(b)) && late(a) === late(b);

/** Returns the index at which the FIFO queue of message `at` begins; `at` if it is in no queue. */
const headOfQueue = (inbox: Inbox, at: number, envelopes: Envelopes): number => {
  let head = at;
  while (head > 0 && isSameQueue(inbox[head - 1]!, inbox[at]!, envelopes)) head--;
  return head;
};

/**
 * Returns the messages ahead of a message in its FIFO queue. In a lossy network, delivering the
 * message drops them.
 */
export const earlierInQueue = (inbox: Inbox, at: number, envelopes: Envelopes): readonly number[] =>
  Array.from(inbox.slice(headOfQueue(inbox, at, envelopes), at));

/**
 * Returns the messages ahead of the first copy of `sent` in its FIFO queue. The result is empty for
 * a message that is not in the inbox, such as a traitor's.
 */
export const overtakenBy = (inbox: Inbox, sent: number, envelopes: Envelopes): readonly number[] =>
  inbox.includes(sent) ? earlierInQueue(inbox, inbox.indexOf(sent), envelopes) : [];

/** Returns the indices of the messages that can be delivered next. */
export const deliverable = (inbox: Inbox, envelopes: Envelopes): readonly number[] => {
  const indices: number[] = [];
  for (let at = 0; at < inbox.length; at++)
    if (isDeliverable(inbox, at, envelopes)) indices.push(at);
  return indices;
};

/**
 * Whether a network discards a message whose rule is not enabled. Only `fifo` does, so that the
 * message does not block its queue. All other kinds keep the message in flight.
 */
export const discardsDeclined = (kind: NetworkKind): boolean => kind === "fifo";

/** Returns the inbox after a delivery. A `set` network keeps delivered messages for redelivery. */
export const withoutDelivered = (inbox: Inbox, at: number, envelopes: Envelopes): Inbox => {
  const list = [...inbox];
  return truncated(list, removeDeliveredInPlace(list, list.length, at, envelopes));
};

/**
 * Removes the delivered message at index `at` from the first `length` entries of a buffer, and
 * returns the new length. A `set` network keeps the message for redelivery. A lossy FIFO queue also
 * drops the messages that were ahead of it.
 */
export const removeDeliveredInPlace = (
  inbox: InboxBuffer,
  length: number,
  at: number,
  envelopes: Envelopes,
): number => {
  if (envelopes.kind(inbox[at]!) === "set") return length;
  return removeRange(
    inbox,
    length,
    envelopes.isLossy ? headOfQueue(inbox, at, envelopes) : at,
    at + 1,
  );
};

/** Returns the inbox after a message is lost. */
export const withoutMessageAt = (inbox: Inbox, at: number): Inbox =>
  [...inbox].filter((_, index) => index !== at);

/**
 * Whether two lists have the same sent messages, and have them in the same order wherever the order
 * matters to the network, as within a FIFO queue.
 */
export const areSameSends = (
  sends: readonly number[],
  others: readonly number[],
  envelopes: Envelopes,
): boolean => {
  if (sends.length !== others.length) return false;
  if (areEqual(sends, others)) return true;

  const byReceiver = (a: number, b: number): number =>
    envelopes.receiver(a) - envelopes.receiver(b);
  if (areEqual(sends.toSorted(byReceiver), others.toSorted(byReceiver))) return true;
  return effectOf(sends, envelopes) === effectOf(others, envelopes);
};

const effectOf = (sends: readonly number[], envelopes: Envelopes): string => {
  const inboxes: Inbox[] = [];
  for (const envelope of sends) {
    const to = envelopes.receiver(envelope);
    inboxes[to] = withMessage(inboxes[to] ?? [], envelope, envelopes);
  }

  // Equal inboxes do not make two lists of sends equivalent. On a `latest` network, sending A and
  // then B leaves only B, but a crash in mid-step may send only A. So the key also lists all sends.
  return `${inboxes.join(";")} ${sends.toSorted((a, b) => a - b).join()}`;
};
