/**
 * Hides the bookkeeping of the shared store, a storage service that a model's nodes may use, from
 * an implementation. The model counts each store client's restarts in a hidden field, in order to
 * drop the replies to requests made before a restart. An implementation has no such field, so the
 * count is added to its states and requests here, and outdated replies are not delivered to it.
 */
import type { Send } from "../../models/language/protocol.ts";
import { isRecord } from "../base/values.ts";
import type { Instance, Node } from "../model/instance.ts";
import { countsRestarts, isOutdatedReply, markRequests } from "../model/store-clients.ts";
import { withRestarts } from "../results/hidden-fields.ts";
import type { ModelMemos } from "./model-memos.ts";
import { duplicateOf } from "../semantics/network/store-calls.ts";

/**
 * Whether an event is the shared storage service's reply to a request that its client sent before
 * the client's latest restart, or a duplicate. Such a reply is not delivered to the implementation.
 */
export const isWithheld = (
  { instance, envelopes }: ModelMemos,
  restarts: number,
  event: number,
): boolean =>
  event >= 0 &&
  (event & 1) === 0 &&
  (restarts > 0 || envelopes.type(event >> 1)?.call !== undefined) &&
  isOutdatedReply(withRestarts({}, restarts), envelopes.event(event >> 1), instance.model);

/**
 * Adds a node's restart count to its implementation's state, if the node is a client of the shared
 * store. The model's state has that count in a hidden field, and the two states are compared.
 */
export const modelStateOf = (
  { model }: Instance,
  node: Node,
  shown: unknown,
  restarts: number,
): unknown =>
  countsRestarts(model, node.role) && isRecord(shown) ? withRestarts(shown, restarts) : shown;

/**
 * Marks each reply of a store's implementation as surplus (caused by a duplicate) if the model's
 * reply is surplus. The mark is hidden from the implementation, which therefore cannot set it.
 */
export const withExpectedSurplus = (
  { envelopes }: ModelMemos,
  sends: readonly number[],
  expected: readonly number[],
): readonly number[] =>
  sends.map((sent) => {
    const surplus = expected.includes(sent) ? sent : duplicateOf(sent, envelopes);
    return expected.includes(surplus) ? surplus : sent;
  });

/** Adds the hidden restart count to the requests that an implementation sends to the store. */
export const modelSendsOf = (
  { model }: Instance,
  node: Node,
  sends: readonly Send[],
  restarts: number,
): readonly Send[] =>
  countsRestarts(model, node.role) ? markRequests(model, sends, restarts) : sends;
