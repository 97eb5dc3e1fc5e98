/** Lists the candidate actions of a node, given its state and inbox, excluding faults. */
import type { Node } from "../../model/instance.ts";
import { hasPartitions } from "../../model/partitions.ts";
import { deliverable, discardsDeclined, isDeliverable } from "../../semantics/network/inbox.ts";
import { inputEvent, messageEvent, NONE } from "../../semantics/network/events.ts";
import { actionOf } from "../../semantics/actions.ts";
import type { CountedVotes } from "./counted-votes.ts";
import { reasonsOf } from "./detection.ts";
import type { Gate } from "../memos/environment.ts";
import type { ListSources, Offer } from "./list-sources.ts";
import { stepFor } from "./offers.ts";
import type { Forgeries } from "./forgery-table.ts";

export class NodeOffers {
  readonly #sources: ListSources;
  readonly #votes: CountedVotes;

  constructor(sources: ListSources, votes: CountedVotes) {
    this.#sources = sources;
    this.#votes = votes;
  }

  /** Lists message deliveries, and discards of rejected messages at the head of a FIFO queue. */
  deliveries(node: Node, cell: number): readonly Offer[] {
    const { envelopes } = this.#sources;
    const cells = this.#sources.cells[node.index]!;
    const inbox = cells.inbox(cell);
    const list = cells.envelopesIn(inbox).slice();
    const offers: Offer[] = [];
    for (let at = 0; at < list.length; at++) {
      if (!isDeliverable(list, at, envelopes)) continue;
      if (node.receives[envelopes.tag(list[at]!)]!.votes !== null) continue;
      const envelope = list[at]!;
      const gate = this.#linkTo(node, envelope);
      const result = stepFor(this.#sources, node, cell, messageEvent(envelope), gate);
      const isDeclined = result.step === NONE && !result.error;
      if (isDeclined && !discardsDeclined(envelopes.kind(envelope))) continue;
      offers.push({
        ...result,
        action: actionOf(result.step === NONE ? "discard" : "deliver", envelope),
        inbox: cells.inboxAfter(inbox, at),
        gate,
      });
    }
    return offers;
  }

  /**
   * Lists the actions in which a node receives a quorum of votes in one step, for each value with a
   * vote in its inbox.
   */
  votes(node: Node, cell: number): readonly Offer[] {
    return this.#votes.offers(node, cell, this.#votes.sentTo(node, cell));
  }

  /**
   * Lists deliveries of forged messages. Skips those that the traitor has already sent by following
   * the protocol, and votes for values that already have a vote in the inbox.
   */
  forgeries(node: Node, cell: number, { lies, voteSteps }: Forgeries): readonly Offer[] {
    if (lies.length === 0 && voteSteps.length === 0) return [];
    const { envelopes, cells } = this.#sources;
    const table = cells[node.index]!;
    const inbox = table.inbox(cell);
    const list = table.envelopesIn(inbox).slice();
    // Skip a forged message only if an identical real one can be delivered now, not if that one is
    // further back in its queue.
    const sent = new Set(deliverable(list, envelopes).map((at) => list[at]!));
    const made = lies
      .filter(({ envelope }) => !sent.has(envelope))
      .map(({ envelope, step }): Offer => {
        const action = actionOf("lie", envelope);
        return { step, action, inbox, gate: this.#linkTo(node, envelope) };
      });
    const others = new Set(this.#votes.sentTo(node, cell).map(({ number }) => number));
    const cast = voteSteps.filter(({ number }) => !others.has(number));
    return [...made, ...this.#votes.offers(node, cell, cast)];
  }

  /** Returns the guard of a delivery: its link must not be partitioned. */
  #linkTo(node: Node, envelope: number): Gate | null {
    const { instance, envelopes } = this.#sources;
    if (!hasPartitions(instance)) return null;
    return { open: [envelopes.sender(envelope) * instance.nodes.length + node.index] };
  }

  /** Lists the enabled timers and client requests of a node. */
  inputs(node: Node, cell: number): readonly Offer[] {
    const inbox = this.#sources.cells[node.index]!.inbox(cell);
    const isLoyal = this.#sources.cells[node.index]!.isLoyal(cell);
    const offers: Offer[] = [];
    for (const [number, { kind, budget, detects }] of node.inputs.entries()) {
      if (kind === "restart") continue;
      const reasons =
        detects === null ? [{ kind, gate: {} }] : reasonsOf(this.#sources, node, cell, detects);
      for (const reason of reasons) {
        // A traitor's shadow (its loyal copy) consumes no budget for timers and requests.
        const conditions = { ...(budget >= 0 && isLoyal && { spends: [budget] }), ...reason.gate };
        const gate = Object.keys(conditions).length === 0 ? null : conditions;
        const result = stepFor(this.#sources, node, cell, inputEvent(number), gate);
        if (result.step === NONE && !result.error) continue;
        offers.push({ ...result, action: actionOf(reason.kind, number), inbox, gate });
      }
    }
    return offers;
  }

  /** Lists the restart actions of a crashed node. */
  restarts(node: Node, cell: number): readonly Offer[] {
    if (node.faults.restart < 0) return [];
    const table = this.#sources.cells[node.index]!;
    const spends = table.isLoyal(cell) && { spends: [node.faults.restart] };
    const gate = { ...spends, comesUp: node.index };
    return node.inputs.flatMap(({ kind }, number) => {
      if (kind !== "restart") return [];
      const result = stepFor(this.#sources, node, cell, inputEvent(number), gate);
      if (result.step === NONE && !result.error) return [];
      return [{ ...result, action: actionOf("restart", number), inbox: table.inbox(cell), gate }];
    });
  }
}
