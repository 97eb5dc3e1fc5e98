/**
 * Makes each call of a store return exactly once, whatever the network does, as a client's library
 * does.
 *
 * The duplicate of a request or a reply is marked as *surplus*. The store carries out a surplus
 * request, and its reply is surplus too, which the client ignores. Either copy may arrive first, so
 * the caller sees the result of the first run or of the second.
 *
 * If a request or a reply is lost, the caller gets `Failed` instead.
 */
import {
  NEXT_PAGE,
  operationName,
  replyTag,
  SURPLUS,
} from "../../../models/language/store-names.ts";
import { withoutUndefined } from "../../base/values.ts";
import type { CallLoss } from "../../model/instance/node.ts";
import { isInOrder } from "../../model/instance/network-kinds.ts";
import { restartsOfValue, withRestarts } from "../../results/hidden-fields.ts";
import type { EnvelopeTable, Interned } from "./envelopes.ts";
import { type Inbox, withMessage } from "./inbox.ts";

/** The fields of requests and replies that identify their call. */
interface CallFields {
  readonly key?: unknown;
  readonly prefix?: unknown;
  readonly id?: unknown;
  readonly operation?: string;
  readonly withoutReply?: true;
  /** The caller of a listing that the store continues. */
  readonly client?: string;
}

/** The fields of a message for which a caller waits; null for any other message. */
const awaitedFieldsOf = (envelope: number, envelopes: EnvelopeTable): CallFields | null => {
  if (envelopes.type(envelope).call === undefined) return null;
  const fields = envelopes.payload(envelope) as CallFields;
  return fields.withoutReply || restartsOfValue(fields) === SURPLUS ? null : fields;
};

/**
 * Returns the message that the fault `duplicate` adds. The copy is marked as surplus if a caller
 * waits for the original, and is identical otherwise.
 */
export const duplicateOf = (envelope: number, envelopes: EnvelopeTable): number => {
  const fields = awaitedFieldsOf(envelope, envelopes);
  if (fields === null) return envelope;
  const { sender, receiver, tag, round, intern } = envelopes;
  const surplus = withRestarts(fields, SURPLUS);
  return intern(sender(envelope), receiver(envelope), tag(envelope), surplus, round(envelope));
};

/**
 * Returns the inbox after the message at index `at` is duplicated. In a queue, the duplicate comes
 * directly before it, so that a caller gets the result of its last attempt.
 */
export const withDuplicateAt = (inbox: Inbox, at: number, envelopes: EnvelopeTable): Inbox => {
  const copy = duplicateOf(inbox[at]!, envelopes);
  return copy === inbox[at] || isInOrder(envelopes.kind(copy))
    ? [...inbox].toSpliced(at, 0, copy)
    : withMessage(inbox, copy, envelopes);
};

/** The `Failed` that a caller gets if a fault loses this message; empty if nobody gets one. */
export const failuresAfter = (
  loss: CallLoss,
  envelope: number,
  { instance: { nodes, indexOf }, envelopes }: Interned,
): readonly number[] => {
  const fields = awaitedFieldsOf(envelope, envelopes);
  if (fields === null) return [];

  const { tag, call } = envelopes.type(envelope);
  const { store, isRequest } = call!;
  const server = indexOf.get(store.name)!;
  const otherEnd = isRequest ? envelopes.sender(envelope) : envelopes.receiver(envelope);
  const caller = nodes[otherEnd === server ? indexOf.get(fields.client!)! : otherEnd]!;
  const failed = caller.tagNumber.get(replyTag(store, "Failed"));
  if (failed === undefined || !caller.receives[failed]!.call!.reportedLosses.includes(loss))
    return [];

  const { key, prefix, id } = fields;
  const operation = isRequest
    ? operationName(store, tag === NEXT_PAGE ? "List" : tag)
    : fields.operation;
  const subject = key === undefined ? { prefix } : { key };
  const payload = withoutUndefined({ ...subject, ...(store.isNamed && { id, operation }) });
  return [
    envelopes.intern(server, caller.index, failed, withRestarts(payload, restartsOfValue(fields))),
  ];
};

/**
 * The `Failed` replies for the calls that a node's step loses on broken connections: among the
 * messages that it could not send, and among those that a notice has removed from its inbox.
 */
export const failuresOnBrokenConnections = (
  step: { cutOff: readonly number[]; cause: unknown; before: Inbox; after: Inbox },
  interned: Interned,
): readonly number[] => {
  const { cutOff, cause, before, after } = step;
  const { envelopes } = interned;
  const callsIn = (inbox: Inbox): number[] =>
    [...inbox]
      .filter((envelope) => envelopes.type(envelope).call !== undefined)
      .flatMap((envelope) => failuresAfter("disconnect", envelope, interned));
  if (typeof cause !== "number" || !envelopes.isNotice(cause)) return callsIn(cutOff);

  const removed = callsIn(before);
  for (const kept of callsIn(after)) removed.splice(removed.indexOf(kept), 1);
  return [...removed, ...callsIn(cutOff)];
};
