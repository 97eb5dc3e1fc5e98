/**
 * Over-approximates synchronous rounds by property simulation (Das, Lerner and Seigle, 2002).
 * States at the start of a round are *joined* into one abstract state if their loyal nodes have
 * equal local states. Each link may then carry what it carries in any of the joined states,
 * independently of other links, and traitors have all signatures that they have in any of them.
 *
 * For example, states that differ only in who has signed a relayed order become one state.
 *
 * Invariant: each reachable state at the start of a round is covered by an abstract state of that
 * round, with the same local states and at least its choices of messages and signatures. So joining
 * only adds runs, and an invariant of the abstraction is an invariant of the model.
 */
import type { Node } from "../../model/instance.ts";
import type { TurnContext } from "../rounds/inbox-reader.ts";
import { RoundLookahead, type Prospect } from "../rounds/lookahead.ts";
import type { Start } from "../states/starts.ts";
import { type Tables, traitorsInState } from "../states/tables.ts";
import { AbstractTurns, type JoinedTurn } from "./abstract-turns.ts";

/**
 * An over-approximation of several global states at the start of a synchronous round. In all of
 * them, the loyal nodes have the same local states. They may differ in the messages in flight, and
 * in the signatures that traitors have.
 */
export interface JoinedState {
  /**
   * The global state as the engine's vector of ids, but with every inbox empty. The messages in
   * flight are in `links`.
   */
  readonly columns: readonly number[];
  /**
   * `links[receiver][sender]` has the alternatives for what is in flight on that link. Each is a
   * list of messages, as an id from `AbstractTurns.internList`.
   */
  readonly links: readonly (readonly Set<number>[])[];
  /**
   * The signed values that traitors may have received, and so can pass on. Each entry is a message
   * id that stands for one such value and one loyal node to which it could be sent.
   */
  readonly known: Set<number>;
}

/**
 * The over-approximated states at the start of one synchronous round. There is one entry for each
 * combination of the nodes' local states, under the key `columns.join()`.
 */
export type AbstractLevel = Map<string, JoinedState>;

/**
 * A state that the abstraction has reached, on which the properties are to be checked. `isFinal`
 * says that a run may end there, so that properties of final states apply too.
 */
export interface AbstractVisit {
  readonly columns: readonly number[];
  readonly isFinal: boolean;
}

export class AbstractRounds {
  readonly #tables: Tables;
  readonly #turns: AbstractTurns;
  readonly #lookahead: RoundLookahead;

  constructor(tables: Tables) {
    this.#tables = tables;
    this.#turns = new AbstractTurns(tables);
    this.#lookahead = new RoundLookahead(tables);
  }

  /**
   * Adds an initial state to `level`, the over-approximated states of round 0. If an entry has the
   * same local states, the initial messages are added to that entry. Returns the state's vector
   * without its messages.
   */
  addStart(level: AbstractLevel, start: Start): readonly number[] {
    const { instance, cells, envelopes } = this.#tables;
    const columns = start.columns.map((cell, node) => {
      const table = cells[node];
      return table?.next(cell, table.local(cell), 0, table.isUp(cell)) ?? cell;
    });

    const { links, known } = this.#getOrCreateState(level, columns);
    for (const [to, table] of cells.entries()) {
      const cell = start.columns[to]!;
      const inbox = [...table.messagesOf(cell)].filter((envelope) => !envelopes.isTurn(envelope));
      for (const { index: from } of instance.nodes)
        links[to]![from]!.add(
          this.#turns.internList(inbox.filter((envelope) => envelopes.sender(envelope) === from)),
        );
      for (const signature of table.inboxes.known(table.inbox(cell))) known.add(signature);
    }
    return columns;
  }

  /**
   * Executes one synchronous round from an abstract state, and merges the results into `next`, the
   * abstract states of the following round. Yields the state after each node's step.
   */
  *play(state: JoinedState, round: number, next: AbstractLevel): Generator<AbstractVisit> {
    const { instance, envelopes, cells } = this.#tables;
    const traitors = traitorsInState(this.#tables, state.columns);
    const known = [
      ...new Set(Array.from(state.known, (signature) => envelopes.knownBy(signature, round))),
    ];
    const usable = known
      .filter((signature) => envelopes.round(signature) === 0)
      .toSorted((a, b) => a - b);

    // The nodes' steps in one round are independent, since their messages arrive only in the next
    // round. So the possible results of each step are computed once.
    const loyal = instance.nodes.filter(({ index }) => !traitors.has(index));
    const contextOf = (node: Node, signatures: readonly number[]): TurnContext => {
      const atNode = signatures.filter((signature) => envelopes.receiver(signature) === node.index);
      return { node, traitors, round, known: atNode };
    };
    const choices = loyal.map((node) => {
      const { index } = node;
      return this.#turns.resultsOf(
        contextOf(node, usable),
        state.columns[index]!,
        state.links[index]!,
      );
    });
    const prospectOf = (node: Node): Prospect =>
      this.#lookahead.of(
        contextOf(node, known),
        cells[node.index]!.local(state.columns[node.index]!),
      );

    const mayEnd = !this.#lookahead.isTooEarly({ traitors, round });
    for (const { columns, turns } of sequencesOf(choices, state.columns, [])) {
      const isLast = turns.length === choices.length;
      const isQuiet = isLast && mayEnd && !turns.some(({ anyRuleFired }) => anyRuleFired);
      const prospects = isQuiet ? loyal.map(prospectOf) : [];
      const isFinal = isQuiet && !prospects.includes("acts");
      if (isLast && (!isFinal || prospects.includes("listens")))
        join(this.#getOrCreateState(next, columns), turns, known);
      yield { columns, isFinal };
    }
  }

  #getOrCreateState(level: AbstractLevel, columns: readonly number[]): JoinedState {
    const { nodes } = this.#tables.instance;
    return level.getOrInsertComputed(columns.join(), () => ({
      columns,
      links: nodes.map(() => nodes.map(() => new Set<number>())),
      known: new Set<number>(),
    }));
  }
}

/**
 * In a synchronous round, the loyal nodes take one step each, in order. This enumerates all
 * combinations of their steps' results, and yields the state after every step, not only at the end
 * of the round.
 * @param choices for each loyal node, the possible results of its step.
 * @param taken the steps chosen so far, which have led to the state `before`.
 */
function* sequencesOf(
  choices: readonly (readonly JoinedTurn[])[],
  before: readonly number[],
  taken: readonly JoinedTurn[],
): Generator<{ readonly columns: readonly number[]; readonly turns: readonly JoinedTurn[] }> {
  for (const turn of choices[taken.length] ?? []) {
    const columns = before.with(turn.node, turn.cell);
    const turns = [...taken, turn];
    yield { columns, turns };
    yield* sequencesOf(choices, columns, turns);
  }
}

/**
 * Merges one possible result of a synchronous round into `into`, an over-approximated state of the
 * next round.
 * @param turns the nodes' steps. Their sent messages, and the signatures that traitors learn from
 * them, are added.
 * @param known the signatures that traitors had before the round, which are added too.
 */
const join = (into: JoinedState, turns: readonly JoinedTurn[], known: readonly number[]): void => {
  for (const signature of known) into.known.add(signature);
  for (const turn of turns) {
    for (const signature of turn.known) into.known.add(signature);
    turn.links.forEach((ids, to) => {
      for (const id of ids) into.links[to]![turn.node]!.add(id);
    });
  }
};
