/**
 * Encodes synchronous rounds as token passing. The turn token is a special message: the node that
 * holds it reads all messages of the round, handles its `Round` event, and passes the token on.
 *
 * The enabled actions thus depend on one node's state and inbox only, and the independent receivers
 * of a round are explored in a single order.
 *
 * The token also says whether another round follows: a rule has fired, a node will act later, or the
 * traitors wait for a node that will listen later (`lookahead.ts`).
 */
import type { Node } from "../../model/instance.ts";
import { type Draft, draftKey } from "./drafts.ts";
import { InboxReader, type ReadingSources, type TurnInput } from "./inbox-reader.ts";
import { RoundLookahead, type Prospect } from "./lookahead.ts";

/** One possible result of a node's step in a synchronous round. */
export interface TurnOutcome {
  readonly node: number;
  /** The id of the node's state and inbox after its step in the synchronous round. */
  readonly next: number;
  /**
   * The messages sent and, unless the run ends, the scheduling token: a special message that lets
   * the next node take its step in the synchronous round.
   */
  readonly sends: readonly number[];
  /**
   * The ids of the memoised rule calls that make up this step, in order. In a synchronous round, a
   * node handles all its messages and then its `Round` event in one step.
   */
  readonly fires: readonly number[];
  /** The messages that the node received from traitors; in any order of an inbox, all messages. */
  readonly said: readonly number[];
  /** Whether only a message of a traitor gives this result. Set only if `alwaysPossible` needs it. */
  readonly needsTraitors: boolean;
  /** Whether the traitors keep the run going although the round is quiet, to speak in a later one. */
  readonly waits: boolean;
  /**
   * How much this step of a synchronous round adds to a trace's length. Each received message
   * counts 1, and so does each message that a traitor should have sent but did not.
   */
  readonly events: number;
  readonly lies: number;
}

export class Turns {
  /**
   * Whether the traitors' lies are counted. Each traitor then also runs the protocol as a loyal
   * node would, and every difference from those messages is a lie.
   */
  readonly counting: boolean;
  readonly #reader: InboxReader;
  readonly #lookahead: RoundLookahead;
  readonly #sources: ReadingSources;
  /** For each set of traitors, the nodes that take a step in each synchronous round, in order. */
  readonly #turnOrders: readonly (readonly number[])[];
  /** Memo of the results of each node's step in a synchronous round, by its state and inbox. */
  readonly #outcomes: readonly Map<number, readonly TurnOutcome[]>[];

  readonly #findsSilentOutcomes: boolean;

  constructor(sources: ReadingSources) {
    const { instance, coalitions, counting } = sources;
    this.counting = counting;
    this.#reader = new InboxReader(sources);
    this.#lookahead = new RoundLookahead(sources);
    this.#sources = sources;
    this.#findsSilentOutcomes =
      !counting &&
      Object.values(instance.model.properties).some(({ kind }) => kind === "alwaysPossible");
    this.#outcomes = instance.nodes.map(() => new Map());
    const all = instance.nodes.map(({ index }) => index);
    this.#turnOrders = coalitions.map((traitors) =>
      counting ? all : all.filter((index) => !traitors.has(index)),
    );
  }

  /**
   * In a synchronous round, nodes take turns by passing on a special message, the token. Returns
   * the id of the token that starts a run, addressed to the first node in round 0.
   * @param coalition the index of the run's set of traitors.
   */
  firstToken(coalition: number): number {
    const { envelopes } = this.#sources;
    return envelopes.internTurn(this.#turnOrders[coalition]![0]!, 0, false);
  }

  /**
   * Returns every result of a node's step in a synchronous round, in a fixed order; none unless the
   * node is the next to act.
   */
  of(node: Node, cell: number): readonly TurnOutcome[] {
    return this.#outcomes[node.index]!.getOrInsertComputed(cell, () => this.ofUncached(node, cell));
  }

  /**
   * Computes all results of a node's step in a synchronous round without memoising them, for
   * callers that have their own cache.
   */
  ofUncached(node: Node, cell: number): readonly TurnOutcome[] {
    const input = this.inputOf(node, cell);
    if (input === null) return [];

    const { envelopes, cells } = this.#sources;
    const { round } = input;
    const table = cells[node.index]!;
    const coalition = table.coalition(cell);
    const nextInbox = table.inboxes.intern(
      [...table.messagesOf(cell)].filter((envelope) => envelopes.round(envelope) > round),
      Array.from(table.inboxes.known(table.inbox(cell)), (signature) =>
        envelopes.knownBy(signature, round + 1),
      ),
    );
    const silent = this.#findsSilentOutcomes ? this.#reader.read(input, true).map(draftKey) : null;

    const outcomeOf = (draft: Draft, continues: boolean): TurnOutcome => {
      const nextToken = this.#nextToken(input, coalition, continues);
      return {
        node: node.index,
        next: table.intern(draft.local, nextInbox, true, coalition),
        sends: nextToken === null ? draft.sends : [...draft.sends, nextToken],
        fires: draft.fires,
        said: draft.said,
        needsTraitors: silent !== null && !silent.includes(draftKey(draft)),
        waits: false,
        events: draft.lieCount.events,
        lies: draft.lieCount.lies,
      };
    };

    const drafts = this.#reader.read(input);
    const quiet = drafts.filter(({ anyRuleFired }) => !anyRuleFired);
    const prospect = quiet.length === 0 ? "rests" : this.#prospectOf(input, cell);
    const outcomes = drafts.map((draft) =>
      outcomeOf(draft, draft.anyRuleFired || prospect === "acts"),
    );
    if (prospect !== "listens") return outcomes;

    // Waiting comes last, so that the other results keep the numbers that stored paths give them.
    const waiting = { waits: true, needsTraitors: silent !== null };
    return [...outcomes, ...quiet.map((draft) => ({ ...outcomeOf(draft, true), ...waiting }))];
  }

  #prospectOf(input: TurnInput, cell: number): Prospect {
    const { node, traitors, local } = input;
    if (traitors.has(node.index) || this.#lookahead.isTooEarly(input)) return "rests";

    const table = this.#sources.cells[node.index]!;
    const known = [...table.inboxes.known(table.inbox(cell))];
    return this.#lookahead.of({ ...input, known }, local);
  }

  /** Returns what a node reads in its turn; null unless the node is the next to act. */
  inputOf(node: Node, cell: number): TurnInput | null {
    const { envelopes, cells, coalitions } = this.#sources;
    const table = cells[node.index]!;
    const inbox = [...table.messagesOf(cell)];
    const token = inbox.find(envelopes.isTurn);
    if (token === undefined) return null;

    const round = envelopes.round(token);
    return {
      node,
      traitors: coalitions[table.coalition(cell)]!,
      round,
      messages: inbox.filter(
        (envelope) => envelope !== token && envelopes.round(envelope) === round,
      ),
      // Select the signatures that traitors can already put into forged messages. A signature is
      // stored like a message, whose round says when it becomes usable; 0 means that it already is.
      known: [...table.inboxes.known(table.inbox(cell))].filter(
        (signature) => envelopes.round(signature) === 0,
      ),
      local: table.local(cell),
      anyRuleFired: envelopes.anyRuleFired(token),
    };
  }

  /**
   * Returns the token: the special message that lets the next node take its step in a synchronous
   * round. Returns null if the run ends.
   * @param continues whether this or an earlier turn of the round calls for another round.
   */
  #nextToken(input: TurnInput, coalition: number, continues: boolean): number | null {
    const { envelopes } = this.#sources;
    const { node, round } = input;
    const turnOrder = this.#turnOrders[coalition]!;
    const next = turnOrder[turnOrder.indexOf(node.index) + 1];
    if (next !== undefined) return envelopes.internTurn(next, round, continues);

    const hasNextRound = continues || this.#lookahead.isTooEarly(input);
    return hasNextRound ? envelopes.internTurn(turnOrder[0]!, round + 1, false) : null;
  }
}
