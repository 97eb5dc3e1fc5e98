/** Translates PBFT messages between the implementation and the model. */
import type { NodeId } from "../../../../models/language/protocol.ts";
import type { NodeEvent } from "../../../adapter.ts";
import type { Content, Message } from "../../../traitors/pbft/messages.ts";
import { prepareStatement, checkpointStatement } from "../../../traitors/pbft/signing.ts";
import type { Change, Order, Stable, Translator } from "./translator.ts";

/** Translates a PBFT message of the implementation to the model's message type and fields. */
export const toModel = (
  translator: Translator,
  message: Message,
  idOf: (site: number) => NodeId,
) => {
  const voted = ({ view, slot, digest }: { view: number; slot: number; digest: string }) => ({
    view,
    slot,
    request: translator.letterIn(digest),
  });
  switch (message.kind) {
    case "pre-prepare": {
      const { view, slot, batch } = message;
      return { tag: "PrePrepare", payload: { view, slot, request: translator.letterIn(batch) } };
    }
    case "prepare":
      return { tag: "Prepare", payload: { vote: { ...voted(message), by: idOf(message.by) } } };
    case "commit":
      return { tag: "Commit", payload: voted(message) };
    case "checkpoint": {
      const vote = { ...translator.stableIn(message), by: idOf(message.by) };
      return { tag: "Checkpoint", payload: { vote } };
    }
    case "stable":
      return { tag: "Stable", payload: { stable: translator.stableIn(message.stable) } };
    case "view-change": {
      const { change } = message;
      const vote = { ...translator.changeIn(change), by: idOf(change.by) };
      return { tag: "ViewChange", payload: { vote } };
    }
    case "new-view": {
      const changes = new Set(message.changes.map((change) => translator.changeIn(change)));
      return { tag: "NewView", payload: { view: message.view, changes } };
    }
    case "reply":
      return { tag: "Reply", payload: { slot: message.number, request: message.result } };
  }
};

/**
 * Whether every PBFT prepared certificate is filed under its own sequence number. A Byzantine node
 * in the model can misfile one, which the implementation's message format cannot express.
 */
const hasMatchingSlots = ({ prepared: certificates }: Change): boolean =>
  [...certificates].every(([slot, one]) => one.slot === slot);

/** Translates a model message for the implementation; null if it has no equivalent there. */
export const fromModel = (
  translator: Translator,
  { tag, fields }: NodeEvent,
  siteOf: (id: unknown) => number,
): Content | null => {
  const { view, slot } = fields as unknown as Order;
  const vote = fields["vote"] as Order & Stable & Change & { readonly by: NodeId };
  const by = siteOf(vote?.by);
  switch (tag) {
    case "PrePrepare":
      return {
        kind: "pre-prepare",
        view,
        slot,
        batch: translator.batchOf(fields as unknown as Order),
      };
    case "Prepare": {
      const digest = translator.digestOf(vote);
      const signed = translator.signedBy(by, prepareStatement(vote.view, vote.slot, digest));
      return { kind: "prepare", view: vote.view, slot: vote.slot, digest, ...signed };
    }
    case "Commit":
      return {
        kind: "commit",
        view,
        slot,
        digest: translator.digestOf(fields as unknown as Order),
      };
    case "Checkpoint": {
      const { digest } = translator.checkpointOf(vote);
      const signed = translator.signedBy(by, checkpointStatement({ slot: vote.slot, digest }));
      return { kind: "checkpoint", slot: vote.slot, digest, ...signed };
    }
    case "Stable":
      return { kind: "stable", stable: translator.checkpointOf(fields["stable"] as Stable) };
    case "ViewChange":
      return hasMatchingSlots(vote)
        ? { kind: "view-change", change: translator.changeOf(by, vote) }
        : null;
    default: {
      const changes = [...(fields["changes"] as ReadonlySet<Change>)];
      if (!changes.every(hasMatchingSlots)) return null;
      return { kind: "new-view", view, changes: translator.changesOf(changes) };
    }
  }
};
