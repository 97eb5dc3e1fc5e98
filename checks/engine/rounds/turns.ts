/**
 * Encodes synchronous rounds as token passing. The turn token is a special message: the node that
 * holds it reads all messages of the round, handles its `Round` event, and passes the token on.
 *
 * The enabled actions thus depend on one node's state and inbox only, and the independent receivers
 * of a round are explored in a single order.
 */
import { getOrCreate } from "../../base/collections.ts";
import type { Node } from "../../model/instance.ts";
import { minRounds } from "../../semantics/rounds/run.ts";
import { draftKey } from "./drafts.ts";
import { InboxReader, type ReadingSources, type TurnInput } from "./inbox-reader.ts";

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
    return getOrCreate(this.#outcomes[node.index]!, cell, () => this.ofUncached(node, cell));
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

    return this.#reader.read(input).map((draft) => {
      const nextToken = this.#nextToken(node.index, coalition, round, draft.anyRuleFired);
      return {
        node: node.index,
        next: table.intern(draft.local, nextInbox, true, coalition),
        sends: nextToken === null ? draft.sends : [...draft.sends, nextToken],
        fires: draft.fires,
        said: draft.said,
        needsTraitors: silent !== null && !silent.includes(draftKey(draft)),
        events: draft.lieCount.events,
        lies: draft.lieCount.lies,
      };
    });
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
   * round. Returns null if the run ends, which it does after a round in which no rule fired. But
   * traitors can cause such a round by withholding messages, so a run with traitors lasts at least
   * as many rounds as a fault-free run.
   */
  #nextToken(
    index: number,
    coalition: number,
    round: number,
    anyRuleFired: boolean,
  ): number | null {
    const { envelopes, instance, coalitions } = this.#sources;
    const turnOrder = this.#turnOrders[coalition]!;
    const next = turnOrder[turnOrder.indexOf(index) + 1];
    if (next !== undefined) return envelopes.internTurn(next, round, anyRuleFired);

    const continues =
      anyRuleFired || (coalitions[coalition]!.size > 0 && round + 1 < minRounds(instance));
    return continues ? envelopes.internTurn(turnOrder[0]!, round + 1, false) : null;
  }
}
