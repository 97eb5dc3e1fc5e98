/**
 * Synchronous rounds as a token passed from node to node. The turn is an envelope of a kind of its
 * own: the node that has it in its inbox reads all messages of the round, takes its `Round` event,
 * and passes the turn on.
 *
 * So the possible actions depend on the cell of one node alone, and the independent receivers of a
 * round act in one order only.
 */
import type { Node } from "../../model/instance.ts";
import { draftOf } from "./drafts.ts";
import { Reader, type ReadingSources } from "./reading.ts";
import { leastRounds } from "../../semantics/rounds/run.ts";
import type { Cells } from "./tables.ts";

/** One result of a node's turn. */
export interface TurnOutcome {
  readonly node: number;
  /** The cell of the node after the turn. */
  readonly next: number;
  /** Messages sent, and the envelope that passes the turn on, unless the run ends. */
  readonly sends: readonly number[];
  /** The steps that rules took, in order. */
  readonly fires: readonly number[];
  /** Messages read from traitors. */
  readonly said: readonly number[];
  /** The number of messages read from anyone, and of silences noticed. */
  readonly events: number;
  readonly lies: number;
}

export interface TurnSources extends ReadingSources {
  readonly cells: readonly Cells[];
  readonly coalitions: readonly ReadonlySet<number>[];
}

export class Turns {
  readonly counting: boolean;
  readonly reader: Reader;
  readonly #sources: TurnSources;
  /** For each coalition, the nodes that take turns, in order. */
  readonly #players: readonly (readonly number[])[];
  /** Memo of `of`: for each node, by cell. */
  readonly #known: readonly Map<number, readonly TurnOutcome[]>[];

  constructor(sources: TurnSources) {
    const { instance, coalitions, counting } = sources;
    this.counting = counting;
    this.reader = new Reader(sources);
    this.#sources = sources;
    this.#known = instance.nodes.map(() => new Map());
    const all = instance.nodes.map(({ index }) => index);
    this.#players = coalitions.map((traitors) =>
      counting ? all : all.filter((index) => !traitors.has(index)),
    );
  }

  /** The envelope that gives the first node its turn in round 0. */
  first(coalition: number): number {
    const { envelopes } = this.#sources;
    return envelopes.internTurn(this.#players[coalition]![0]!, 0, false);
  }

  /** Returns every result of a node's turn, in a fixed order; none if it is not its turn. */
  of(node: Node, cell: number): readonly TurnOutcome[] {
    const known = this.#known[node.index]!;
    const found = known.get(cell) ?? this.ofUncached(node, cell);
    known.set(cell, found);
    return found;
  }

  /** Derives the results that `of` returns, without caching them: a search keeps its own lists. */
  ofUncached(node: Node, cell: number): readonly TurnOutcome[] {
    const { envelopes, cells, coalitions } = this.#sources;
    const table = cells[node.index]!;
    const inbox = [...table.envelopesIn(table.inbox(cell))];
    const known = [...table.knownIn(table.inbox(cell))];
    const turn = inbox.find(envelopes.isTurn);
    if (turn === undefined) return [];
    const round = envelopes.round(turn);
    const coalition = table.coalition(cell);
    const reading = {
      node,
      traitors: coalitions[coalition]!,
      round,
      messages: inbox.filter((one) => one !== turn && envelopes.round(one) === round),
      known: known.filter((one) => envelopes.round(one) === 0),
      start: draftOf(table.local(cell), envelopes.anyRuleFired(turn)),
    };
    const rest = table.internInbox(
      inbox.filter((one) => envelopes.round(one) > round),
      known.map((one) => envelopes.knownBy(one, round + 1)),
    );
    return this.reader.read(reading).map((draft) => {
      const next = this.#nextTurn(node.index, coalition, round, draft.anyRuleFired);
      return {
        node: node.index,
        next: table.intern(draft.local, rest, true, coalition),
        sends: next === null ? draft.sends : [...draft.sends, next],
        fires: draft.fires,
        said: draft.said,
        events: draft.lieCount.events,
        lies: draft.lieCount.lies,
      };
    });
  }

  /**
   * Returns the envelope that passes the turn on, or null at the end of the run: after a round in
   * which no rule fired. With traitors, a run lasts at least as long as a loyal one, since they may
   * have held something back.
   */
  #nextTurn(index: number, coalition: number, round: number, anyRuleFired: boolean): number | null {
    const { envelopes, instance, coalitions } = this.#sources;
    const players = this.#players[coalition]!;
    const next = players[players.indexOf(index) + 1];
    if (next !== undefined) return envelopes.internTurn(next, round, anyRuleFired);
    const goesOn =
      anyRuleFired || (coalitions[coalition]!.size > 0 && round + 1 < leastRounds(instance));
    return goesOn ? envelopes.internTurn(players[0]!, round + 1, false) : null;
  }
}
