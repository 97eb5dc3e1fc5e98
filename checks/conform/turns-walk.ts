/**
 * Generates conformance test cases from the state space of a synchronous model: every message that
 * a node can receive in a round. The search takes a node's whole round (its turn) as one step, but
 * an implementation receives messages singly, so each turn is expanded into its events.
 */
import { PairMap } from "../base/memory/pair-map.ts";
import type { TurnOutcome } from "../engine/rounds/turns.ts";
import type { Search } from "../engine/search/search.ts";
import type { Tables } from "../engine/states/tables.ts";
import type { Node } from "../model/instance.ts";
import type { Menu } from "../semantics/adversary/menus.ts";
import { messageEvent, NONE, roundEvent } from "../semantics/network/events.ts";
import { addPair } from "./covered-pairs.ts";
import {
  type EventHistory,
  type ExpectedStep,
  noEvents,
  type TestCase,
  withEvents,
} from "./test-cases.ts";

export class TurnsWalk {
  readonly #search: Search;
  readonly #testCases: TurnTestCases;
  /** Per node, the (local state, inbox) pairs already visited. */
  readonly #visited: readonly Set<number>[];
  /**
   * Caches, by the index of a global state, the turn (one node's step in a round) by which the BFS
   * first reached that state.
   */
  readonly #turnsByRow = new Map<number, TurnOutcome>();

  constructor(search: Search) {
    const { tables, isComplete } = search;
    this.#search = search;
    this.#testCases = new TurnTestCases(tables, isComplete);
    this.#visited = tables.instance.nodes.map(() => new Set());
  }

  /** Yields the test cases of an explored state that no earlier state has covered. */
  *visit(row: number): Generator<TestCase> {
    const { found } = this.#search;
    if (found.isOutside(row)) return;
    const columns = found.columns(row);
    const node = this.#nextNodeIn(columns);
    if (node === undefined) return;

    const cell = columns[node.index]!;
    const visited = this.#visited[node.index]!;
    if (visited.has(cell)) return;
    visited.add(cell);
    yield* this.#testCases.of(node, cell, this.#pathTo(row, node));
  }

  /** Returns the node that steps next in the synchronous round; undefined at the end of a run. */
  #nextNodeIn(columns: readonly number[]): Node | undefined {
    const { instance, envelopes, cells } = this.#search.tables;
    return instance.nodes.find(({ index }) =>
      cells[index]!.messagesOf(columns[index]!).some(envelopes.isTurn),
    );
  }

  /** Returns the transition (one node's step in a round) into a state from its BFS parent. */
  #turnTo(row: number, parent: number): TurnOutcome {
    const { found, tables } = this.#search;
    const { to, begin } = found.edges(parent);
    const columns = found.columns(parent);
    const node = this.#nextNodeIn(columns)!;
    return tables.turns.of(node, columns[node.index]!)[to.indexOf(row, begin) - begin]!;
  }

  /** Returns a node's initial state, and the events it received on the path to a stored state. */
  #pathTo(row: number, node: Node): Pick<TestCase, "initial" | "past" | "at"> {
    const { found, tables } = this.#search;
    const { steps } = tables;
    const rows = found.rowsTo(row);
    let past = noEvents;
    for (const [at, next] of rows.slice(1).entries()) {
      const turn = this.#turnsByRow.getOrInsertComputed(next, () => this.#turnTo(next, rows[at]!));
      if (turn.node !== node.index) continue;
      const events = turn.fires.map((step) => steps.event(step));
      past = withEvents(past, events, at);
    }
    const { state } = found.starts.at(rows[0]!)!.outcomes[node.index]!;
    return { initial: steps.internState(node.index, state), past, at: rows.length - 1 };
  }
}

/**
 * The possible local states of a node partway through reading a round's messages, each with the
 * events that lead to it.
 */
type Frontier = ReadonlyMap<number, EventHistory>;

interface TurnPosition extends Pick<TestCase, "node" | "initial" | "at"> {
  readonly round: number;
  readonly traitors: ReadonlySet<number>;
  /** The signatures that the traitors have collected, which determine what they can forge. */
  readonly known: readonly number[];
}

/**
 * Generates conformance test cases for one node's step in a synchronous round: the messages of
 * loyal nodes, any sequence of each traitor's possible messages, and then the `Round` event. Each
 * event is tested in every local state that the node can have at that point. The implementation
 * must ignore events that are disabled in the model.
 */
export class TurnTestCases {
  readonly #tables: Tables;
  /** Whether the state search was complete, so that every transition is cached. */
  readonly #isComplete: boolean;
  /** For each node, the (local state, event) pairs already covered. */
  readonly #covered: readonly PairMap[];
  /** For each node, the (local state, menu) pairs whose messages all have a test. */
  readonly #coveredMenus: readonly PairMap[];

  constructor(tables: Tables, isComplete: boolean) {
    this.#tables = tables;
    this.#isComplete = isComplete;
    this.#covered = tables.instance.nodes.map(() => new PairMap());
    this.#coveredMenus = tables.instance.nodes.map(() => new PairMap());
  }

  /**
   * Yields the conformance test cases for one node's step in a synchronous round, given its local
   * state and inbox.
   */
  *of(
    node: Node,
    cell: number,
    { initial, at, past }: Pick<TestCase, "initial" | "at" | "past">,
  ): Generator<TestCase> {
    const { instance, envelopes, cells, coalitions } = this.#tables;
    const table = cells[node.index]!;
    const inbox = [...table.messagesOf(cell)];
    const turn = inbox.find(envelopes.isTurn)!;
    const round = envelopes.round(turn);
    const messages = inbox.filter(
      (envelope) => envelope !== turn && envelopes.round(envelope) === round,
    );
    const traitors = coalitions[table.coalition(cell)]!;
    const known = [...table.inboxes.known(table.inbox(cell))].filter(
      (envelope) => envelopes.round(envelope) === 0,
    );

    const position = { node, initial, at, round, traitors, known };
    let frontier: Frontier = new Map([[table.local(cell), past]]);
    if (instance.scenario.inboxOrder === "any") {
      const loyal = messages.filter((envelope) => !traitors.has(envelopes.sender(envelope)));
      frontier = yield* this.#coverAllOrders(position, loyal, frontier);
    } else
      for (const { index: sender } of instance.nodes)
        if (traitors.has(sender)) frontier = yield* this.#coverTraitor(position, sender, frontier);
        else
          for (const envelope of messages)
            if (envelopes.sender(envelope) === sender)
              frontier = yield* this.#coverEvent(position, messageEvent(envelope), frontier);
    yield* this.#coverEvent(position, roundEvent(round), frontier);
  }

  /**
   * Yields the test cases for every order of the `loyal` messages, with those of traitors anywhere
   * between them. Returns the node's possible local states afterwards.
   */
  *#coverAllOrders(
    position: TurnPosition,
    loyal: readonly number[],
    start: Frontier,
  ): Generator<TestCase, Frontier> {
    // The loop also visits the entries that it adds, and those with more unread messages come first.
    const stages = new Map([[loyal.join(), { unread: loyal, states: new Map(start) }]]);
    let frontier = start;
    for (const { unread, states } of stages.values()) {
      frontier = states;
      for (let known = 0; known < frontier.size;) {
        known = frontier.size;
        for (const sender of position.traitors)
          frontier = yield* this.#coverTraitor(position, sender, frontier);
      }

      for (const envelope of new Set(unread)) {
        const rest = unread.toSpliced(unread.indexOf(envelope), 1);
        const next = stages.getOrInsertComputed(rest.join(), () => ({
          unread: rest,
          states: new Map(),
        }));
        const reached = yield* this.#coverEvent(position, messageEvent(envelope), frontier);
        for (const [local, past] of reached) next.states.getOrInsertComputed(local, () => past);
      }
    }
    return frontier;
  }

  /**
   * Yields a conformance test of `event` for each state in `frontier` that lacks one. Returns the
   * node's possible states after the event.
   * @param frontier the states that the node may be in at this point of the round, depending on
   * what traitors have sent it.
   */
  *#coverEvent(
    position: TurnPosition,
    event: number,
    frontier: Frontier,
  ): Generator<TestCase, Frontier> {
    const { steps } = this.#tables;
    const next = new Map<number, EventHistory>();
    for (const [local, past] of frontier) {
      const step = this.#step(position.node, local, event);
      if (addPair(this.#covered[position.node.index]!, local, event))
        yield { ...position, local, past, expectations: [{ event, step }] };
      const after = step === NONE ? local : steps.after(step);
      if (next.has(after)) continue;
      next.set(after, step === NONE ? past : { prev: past, event, at: position.at });
    }
    return next;
  }

  /**
   * Yields the conformance test cases for all sequences of the messages that a traitor may send to a
   * node. Returns the node's possible local states afterwards.
   */
  *#coverTraitor(
    position: TurnPosition,
    sender: number,
    frontier: Frontier,
  ): Generator<TestCase, Frontier> {
    const { steps, adversary } = this.#tables;
    const menu = adversary.menu(position.node, { sender, ...position });
    if (menu.offers.length === 0) return frontier;

    // The loop also visits the states that it adds, so it covers every sequence of messages.
    const histories = new Map(frontier);
    for (const [local, past] of histories) {
      const effects = yield* this.#coverOffers(position, menu, local, past);
      for (const [index, { envelope }] of menu.offers.entries()) {
        const after = effects[index] === NONE ? local : steps.after(effects[index]!);
        if (!histories.has(after))
          histories.set(after, withEvents(past, [messageEvent(envelope)], position.at));
      }
    }
    return histories;
  }

  /**
   * Yields one conformance test that tries a traitor's forged messages on a node in the state
   * `local`, except those already tested in that state. Returns the model's transition for every
   * message of `menu`.
   */
  *#coverOffers(
    position: TurnPosition,
    menu: Menu,
    local: number,
    past: EventHistory,
  ): Generator<TestCase, Int32Array> {
    const { node } = position;
    const isNew = addPair(this.#coveredMenus[node.index]!, local, menu.key);
    const expectations: ExpectedStep[] = [];
    for (const { envelope } of isNew ? menu.offers : []) {
      const event = messageEvent(envelope);
      if (addPair(this.#covered[node.index]!, local, event))
        expectations.push({ event, step: this.#step(node, local, event) });
    }

    if (expectations.length > 0) yield { ...position, local, past, expectations };
    return this.#tables.effects.of(node, local, menu);
  }

  #step({ index }: Node, local: number, event: number): number {
    const { steps, instance } = this.#tables;
    // A search may skip the orders of an inbox that are equivalent to another.
    return this.#isComplete && instance.scenario.inboxOrder !== "any"
      ? steps.cachedStep(index, local, event)
      : steps.stepUncached(index, local, event);
  }
}
