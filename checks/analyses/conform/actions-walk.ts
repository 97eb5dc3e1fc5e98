/**
 * Derives what to compare from a search without rounds: every event that a node may see in a
 * reachable state.
 */
import { match } from "ts-pattern";
import type { Loss } from "../../../impl/adapter.ts";
import { InvalidModel } from "../../base/errors.ts";
import type { Action } from "../../semantics/actions.ts";
import { attempt } from "../../engine/transitions/offers.ts";
import { PairMap } from "../../base/memory/pair-map.ts";
import type { Search } from "../../engine/search/search.ts";
import { inputEvent, messageEvent, NONE } from "../../semantics/network/events.ts";
import type { Node } from "../../model/instance.ts";
import { deliverable } from "../../semantics/network/inbox.ts";
import type { Stimulus } from "./comparer.ts";
import { type Heard, SingleVotes } from "./single-votes.ts";
import { noEvents, type TestCase, type EventHistory, type Question } from "./examiner.ts";

/**
 * A walk over the rows of a search. `visit` yields the test cases that no earlier row has covered.
 */
export interface Walk {
  readonly visit: (row: number) => Iterable<TestCase>;
}

export class ActionsWalk implements Walk {
  readonly #search: Search;
  /**
   * For each node, the visited cells, each with its environment if that matters. Nodes that went
   * down by a loss of power have a set of their own.
   */
  readonly #visited: readonly Readonly<Record<Loss, PairMap>>[];
  /**
   * For each node, the (local state, event) pairs already covered; separate after a loss of power.
   */
  readonly #asked: readonly Readonly<Record<Loss, PairMap>>[];
  readonly #votes: SingleVotes;

  constructor(search: Search) {
    this.#search = search;
    this.#votes = new SingleVotes(search.tables);
    const { nodes } = search.tables.instance;
    this.#visited = nodes.map(() => ({ nothing: new PairMap(), unsynced: new PairMap() }));
    this.#asked = nodes.map(() => ({ nothing: new PairMap(), unsynced: new PairMap() }));
  }

  *visit(row: number): Generator<TestCase> {
    const { instance, cells, environment } = this.#search.tables;
    const columns = this.#search.found.columns(row);
    for (const node of instance.nodes) {
      const cell = columns[node.index]!;
      const isUp = cells[node.index]!.isUp(cell);
      if (!isUp && (node.faults.restart < 0 || !cells[node.index]!.isDown(cell))) continue;
      const loss = isUp ? "nothing" : this.#lossBefore(row, node);
      const visited = this.#visited[node.index]![loss];
      // What traitors can say depends on the signatures that they have.
      const around = instance.signatures.isEmpty ? 0 : columns[instance.nodes.length]!;
      if (visited.get(cell, around) >= 0) continue;
      visited.set(cell, around, 1);
      const { known } = environment.value(around);
      const stimuli = isUp ? this.#stimuli(node, cell, known) : restartsOf(node, loss);
      const countsVotes = node.receives.some(({ votes }) => votes !== null);
      const locals = countsVotes
        ? this.#withVotes(row, node, cell)
        : [{ local: cells[node.index]!.local(cell), past: null }];
      for (const { local, past } of locals) {
        const questions = this.#new(node, local, stimuli);
        if (questions.length > 0) yield this.#testCase(row, { node, local, past, questions });
      }
    }
  }

  /** Events for a node that is up: deliverable messages, then timers and requests. */
  #stimuli(node: Node, cell: number, known: readonly number[]): readonly Stimulus[] {
    const { envelopes, cells, adversary, coalitions } = this.#search.tables;
    const table = cells[node.index]!;
    const traitors = coalitions[table.coalition(cell)]!;
    const inbox = table.envelopesIn(table.inbox(cell)).slice();
    return [
      ...deliverable(inbox, envelopes).map((at) => ({ event: messageEvent(inbox[at]!) })),
      ...[...traitors].flatMap((sender) =>
        adversary
          .menu(node, { sender, round: 0, traitors, known })
          .offers.map((one) => ({ event: messageEvent(one.envelope) })),
      ),
      ...inputsOf(node, false),
    ];
  }

  #new(node: Node, local: number, stimuli: readonly Stimulus[]): readonly Question[] {
    const { steps } = this.#search.tables;
    return stimuli.flatMap(({ event, ...loss }) => {
      const asked = this.#asked[node.index]![loss.loss ?? "nothing"];
      if (asked.get(local, event) >= 0) return [];
      asked.set(local, event, 1);
      // An invalid step cannot be reached: the search would have reported it.
      const step = attempt(() => steps.step(node.index, local, event));
      // A restart that the model declines cannot happen.
      if (step instanceof InvalidModel || (step === NONE && loss.loss !== undefined)) return [];
      return [{ event, ...loss, step }];
    });
  }

  /** Yields the states that a node may be in, by the votes that it has heard. */
  *#withVotes(row: number, node: Node, cell: number): Generator<Heard> {
    const { tables, found } = this.#search;
    const { actions, outcomes } = found.pathTo(row);
    const rows = [row];
    for (let one = found.parentOf(row); one >= 0; one = found.parentOf(one)) rows.unshift(one);
    const cellAt = (at: number): number => found.columns(rows[at]!)[node.index]!;
    const initial = tables.steps.internState(node.index, outcomes[node.index]!.state);
    const heard = this.#votes.told(node, initial, pastOf(node, actions), cellAt);
    yield heard;
    yield* this.#votes.counting(node, cell, heard, actions.length);
  }

  /** Returns what a node that is down lost when it stopped, on the path to a row. */
  #lossBefore(row: number, { index, faults }: Node): Loss {
    if (faults.powerLoss < 0) return "nothing";
    const { cells } = this.#search.tables;
    let [at, parent] = [row, this.#search.found.parentOf(row)];
    while (parent >= 0 && !cells[index]!.isUp(this.#search.found.columns(parent)[index]!))
      [at, parent] = [parent, this.#search.found.parentOf(parent)];
    const left = (of: number): number => this.#leftIn(of)[faults.powerLoss]!;
    return parent >= 0 && left(at) < left(parent) ? "unsynced" : "nothing";
  }

  /** Returns the budgets that are left in a row. */
  #leftIn(row: number): readonly number[] {
    const { environment, instance } = this.#search.tables;
    return environment.value(this.#search.found.columns(row)[instance.nodes.length]!).left;
  }

  /** @param past the node's history; null if it follows from the path alone. */
  #testCase(row: number, { past, ...asked }: Asked): TestCase {
    const { steps } = this.#search.tables;
    const { actions, outcomes } = this.#search.found.pathTo(row);
    const { node } = asked;
    return {
      ...asked,
      initial: steps.internState(node.index, outcomes[node.index]!.state),
      past: past ?? pastOf(node, actions),
      at: actions.length,
    };
  }
}

type Asked = Pick<TestCase, "node" | "local" | "questions"> & {
  readonly past: Heard["past"] | null;
};

/** Restarts of a node that has lost something, or nothing. */
const restartsOf = (node: Node, loss: Loss): readonly Stimulus[] =>
  inputsOf(node, true).map(({ event }) => ({ event, loss }));

const inputsOf = ({ inputs }: Node, areRestarts: boolean): readonly Stimulus[] =>
  inputs.flatMap(({ kind }, input) =>
    (kind === "restart") === areRestarts ? [{ event: inputEvent(input) }] : [],
  );

/** Returns the events that a node is told on a path, discarded messages included. */
const pastOf = ({ index }: Node, actions: readonly Action[]): EventHistory => {
  let past = noEvents;
  let loss: Loss = "nothing";
  for (const [at, action] of actions.entries()) {
    if (action.node !== index) continue;
    const event = eventOfAction(action);
    const isRestart = action.kind === "restart";
    if (event !== null) past = { prev: past, event, at, ...(isRestart && { loss }) };
    loss = action.kind === "power-loss" ? "unsynced" : "nothing";
  }
  return past;
};

/**
 * Returns the event that a node is told in an action, or null if there is none. An action with a
 * crash in mid-step delivers its event first.
 */
export const eventOfAction = ({ kind, subject }: Action): number | null =>
  match(kind)
    .with("deliver", "discard", () => messageEvent(subject))
    .with("timer", "request", "suspect", "restart", () => inputEvent(subject))
    .with("drop", "duplicate", "crash", "power-loss", () => null)
    .with("turn", "joint", "partition", "one-way", "heal", () => null)
    .exhaustive();
