/**
 * The effect of broken connections on inboxes. A connection is broken at one end for as long as a
 * notice about it is in that end's inbox, so connections need no state of their own.
 */
import type { Node } from "../../model/instance.ts";
import type { EnvelopeTable } from "./envelopes.ts";
import { enter, type Inbox } from "./inbox.ts";

/** Whether the owner of an inbox has yet to reconnect to a peer. */
export const isBroken = (inbox: Inbox, peer: number, envelopes: EnvelopeTable): boolean =>
  inbox.some((envelope) => envelopes.isNotice(envelope) && envelopes.sender(envelope) === peer);

/** Returns the sends that leave a node with this inbox. Those on a broken connection are lost. */
export const connectedSends = (
  sends: readonly number[],
  inbox: Inbox,
  envelopes: EnvelopeTable,
): readonly number[] =>
  sends.filter((sent) => !isBroken(inbox, envelopes.receiver(sent), envelopes));

/**
 * Returns a node's inbox after its connection to a peer breaks. An end that has not reconnected
 * since an earlier break gets no new notices.
 */
export const afterBreak = (
  inbox: Inbox,
  node: Node,
  peer: number,
  envelopes: EnvelopeTable,
): Inbox => {
  const kept = [...inbox].filter(
    (one) => envelopes.sender(one) !== peer || envelopes.isNotice(one),
  );
  if (isBroken(inbox, peer, envelopes)) return kept;
  return node.receives
    .flatMap(({ notice }, tag) =>
      notice === null ? [] : [envelopes.intern(peer, node.index, tag, {})],
    )
    .reduce<Inbox>((before, notice) => enter(before, notice, envelopes), kept);
};

/** Whether a partition blocks a message. A node learns of a break without hearing from its peer. */
export const needsLink = (envelope: number, envelopes: EnvelopeTable): boolean =>
  !envelopes.hasNotices || envelopes.type(envelope).notice !== "Disconnected";
