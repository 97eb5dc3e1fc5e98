/**
 * Tells apart the votes that a search has counted at once. An implementation hears them one by one,
 * and keeps them; so its states have votes of others, which those of the search do not have.
 */
import { traitorsAround, votesSentTo } from "../../engine/transitions/counted-votes.ts";
import type { Tables } from "../../engine/states/tables.ts";
import type { Node } from "../../model/instance.ts";
import { messageEvent, NONE } from "../../semantics/network/events.ts";
import type { Stimulus } from "./comparer.ts";
import { type EventHistory, eventsOf, noEvents } from "./examiner.ts";

/** A node after it has heard some events. */
export interface Heard {
  readonly local: number;
  readonly past: EventHistory;
}

export class SingleVotes {
  readonly #tables: Tables;

  constructor(tables: Tables) {
    this.#tables = tables;
  }

  /**
   * Returns a node after it was told a history vote by vote.
   * @param cellAt returns its cell before the action of an index.
   */
  told(node: Node, initial: number, past: EventHistory, cellAt: (at: number) => number): Heard {
    let heard: Heard = { local: initial, past: noEvents };
    for (const { prev: _, at, ...stimulus } of eventsOf(past))
      for (const event of this.#eventsIn(node, cellAt(at), stimulus.event))
        heard = this.#after(node, heard, { ...stimulus, event }, at) ?? heard;
    return heard;
  }

  /** Yields a node after each of the votes that can be counted together in a cell. */
  *counting(node: Node, cell: number, start: Heard, at: number): Generator<Heard> {
    for (const votes of votesSentTo(this.#tables, node, cell)) {
      let heard: Heard | null = start;
      for (const vote of votes) {
        heard = this.#after(node, heard, { event: messageEvent(vote) }, at);
        if (heard === null) break;
        yield heard;
      }
    }
  }

  /** The events of one action: a vote comes after those that are counted with it. */
  #eventsIn(node: Node, cell: number, event: number): readonly number[] {
    const { ballots, cells, envelopes } = this.#tables;
    const isVote = (event & 1) === 0 && node.receives[envelopes.tag(event >> 1)]!.votes !== null;
    if (!isVote) return [event];
    const table = cells[node.index]!;
    const sent = table.envelopesIn(table.inbox(cell)).slice();
    const votes = ballots.like(event >> 1, sent, traitorsAround(this.#tables, node, cell));
    return votes.slice(0, votes.indexOf(event >> 1) + 1).map(messageEvent);
  }

  /** Null if it declines the event, as a vote that it has already. */
  #after(node: Node, { local, past }: Heard, stimulus: Stimulus, at: number): Heard | null {
    const { steps } = this.#tables;
    const now = stimulus.loss === "unsynced" ? steps.afterLoss(node, local) : local;
    const step = steps.step(node.index, now, stimulus.event);
    if (step === NONE) return null;
    return { local: steps.after(step), past: { prev: past, ...stimulus, at } };
  }
}
