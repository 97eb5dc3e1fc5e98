/**
 * Undoes the vote-counting reduction, which delivers a quorum of votes in one step. An
 * implementation receives and stores votes one at a time, so it has intermediate states that the
 * reduction skips.
 */
import { traitorsOfCell, votesSentTo } from "../../engine/transitions/counted-votes.ts";
import type { Tables } from "../../engine/states/tables.ts";
import type { Node } from "../../model/instance.ts";
import { messageEvent, NONE } from "../../semantics/network/events.ts";
import type { Stimulus } from "./comparer.ts";
import { type EventHistory, eventsOf, noEvents } from "./test-case-runner.ts";

/** A node's local state, and the event history that led to it. */
export interface ReplayedNode {
  readonly local: number;
  readonly past: EventHistory;
}

export class SingleVotes {
  readonly #tables: Tables;

  constructor(tables: Tables) {
    this.#tables = tables;
  }

  /**
   * Replays a node's events with quorum votes delivered one at a time, and returns the resulting
   * state.
   * @param cellAt returns the node's local state and inbox before the action at an index.
   */
  replay(
    node: Node,
    initial: number,
    past: EventHistory,
    cellAt: (at: number) => number,
  ): ReplayedNode {
    let replayed: ReplayedNode = { local: initial, past: noEvents };
    for (const { prev: _, at, ...stimulus } of eventsOf(past))
      for (const event of this.#eventsIn(node, cellAt(at), stimulus.event))
        replayed = this.#after(node, replayed, { ...stimulus, event }, at) ?? replayed;
    return replayed;
  }

  /**
   * Yields a node's intermediate state after each vote, for every set of votes that the
   * vote-counting reduction delivers in one step.
   */
  *counting(node: Node, cell: number, start: ReplayedNode, at: number): Generator<ReplayedNode> {
    for (const votes of votesSentTo(this.#tables, node, cell)) {
      let replayed: ReplayedNode | null = start;
      for (const vote of votes) {
        replayed = this.#after(node, replayed, { event: messageEvent(vote) }, at);
        if (replayed === null) break;
        yield replayed;
      }
    }
  }

  /**
   * Expands an action into single events: if the vote-counting reduction delivers a vote together
   * with others in one step, the other votes come first.
   */
  #eventsIn(node: Node, cell: number, event: number): readonly number[] {
    const { voteGroups, cells, envelopes } = this.#tables;
    const isVote = (event & 1) === 0 && node.receives[envelopes.tag(event >> 1)]!.votes !== null;
    if (!isVote) return [event];
    const table = cells[node.index]!;
    const sent = table.envelopesIn(table.inbox(cell)).slice();
    const votes = voteGroups.matching(event >> 1, sent, traitorsOfCell(this.#tables, node, cell));
    return votes.slice(0, votes.indexOf(event >> 1) + 1).map(messageEvent);
  }

  /**
   * Applies an event to a node. Returns null if the event is disabled, such as a duplicate vote.
   */
  #after(
    node: Node,
    { local, past }: ReplayedNode,
    stimulus: Stimulus,
    at: number,
  ): ReplayedNode | null {
    const { steps } = this.#tables;
    const now = stimulus.loss === "unsynced" ? steps.afterLoss(node, local) : local;
    const step = steps.step(node.index, now, stimulus.event);
    if (step === NONE) return null;
    return { local: steps.after(step), past: { prev: past, ...stimulus, at } };
  }
}
