/**
 * Generates conformance test cases from the state space of a synchronous model: every message that
 * a node can receive in a round.
 */
import type { Search } from "../../engine/search/search.ts";
import type { TurnOutcome } from "../../engine/rounds/turns.ts";
import type { Node } from "../../model/instance.ts";
import type { Walk } from "./actions-walk.ts";
import { noEvents, type TestCase, type EventHistory } from "./test-case-runner.ts";
import { TurnTestCases } from "./turn-test-cases.ts";

export class TurnsWalk implements Walk {
  readonly #search: Search;
  readonly #testCases: TurnTestCases;
  /** Per node, the (local state, inbox) pairs already visited. */
  readonly #visited: readonly Set<number>[];
  /** Memo of the transition into each state from its BFS parent, for the paths looked up so far. */
  readonly #taken = new Map<number, TurnOutcome>();

  constructor(search: Search) {
    const { tables, isComplete } = search;
    this.#search = search;
    this.#testCases = new TurnTestCases(tables, isComplete);
    this.#visited = tables.instance.nodes.map(() => new Set());
  }

  *visit(row: number): Generator<TestCase> {
    const { found } = this.#search;
    if (found.isOutside(row)) return;
    const columns = found.columns(row);
    const node = this.#nextIn(columns);
    if (node === undefined) return;
    const cell = columns[node.index]!;
    const visited = this.#visited[node.index]!;
    if (visited.has(cell)) return;
    visited.add(cell);
    yield* this.#testCases.of(node, cell, this.#pathTo(row, node));
  }

  /** Returns the node that steps next in the synchronous round; undefined at the end of a run. */
  #nextIn(columns: readonly number[]): Node | undefined {
    const { instance, envelopes, cells } = this.#search.tables;
    return instance.nodes.find(({ index }) => {
      const table = cells[index]!;
      return table.envelopesIn(table.inbox(columns[index]!)).some(envelopes.isTurn);
    });
  }

  /** Returns the transition (one node's step in a round) into a state from its BFS parent. */
  #turnTo(row: number, parent: number): TurnOutcome {
    const known = this.#taken.get(row);
    if (known !== undefined) return known;
    const { found, tables } = this.#search;
    const { to, begin } = found.edges(parent);
    const columns = found.columns(parent);
    const node = this.#nextIn(columns)!;
    const turn = tables.turns.of(node, columns[node.index]!)[to.indexOf(row, begin) - begin]!;
    this.#taken.set(row, turn);
    return turn;
  }

  /** Returns a node's initial state, and the events it received on the path to a stored state. */
  #pathTo(row: number, node: Node): Pick<TestCase, "initial" | "past" | "at"> {
    const { found, tables } = this.#search;
    const turns: TurnOutcome[] = [];
    let start = row;
    for (let parent = found.parentOf(row); parent >= 0; parent = found.parentOf(start)) {
      turns.push(this.#turnTo(start, parent));
      start = parent;
    }
    const { steps } = tables;
    const { state } = found.starts[start]!.outcomes[node.index]!;
    let past = noEvents;
    for (const [at, turn] of turns.toReversed().entries())
      if (turn.node === node.index)
        past = turn.fires.reduce<EventHistory>(
          (prev, step) => ({ prev, event: steps.event(step), at }),
          past,
        );
    return { initial: steps.internState(node.index, state), past, at: turns.length };
  }
}
