/**
 * Presents the state graph with the fairness classes of its transitions, as the search for fair
 * cycles needs it. A fairness class is a set of actions that a fair run must not neglect forever;
 * `semantics/fairness.ts` defines the classes.
 */
import type { Node } from "../../model/instance.ts";
import { type Action, withChoice } from "../../semantics/actions.ts";
import type { Classes } from "../../semantics/fairness.ts";
import { discardsDeclined } from "../../semantics/network/inbox.ts";
import type { FoundGraph } from "../search/search.ts";
import { sendsOf, successors } from "../states/successors.ts";
import type { NumberedAction } from "../states/path.ts";
import { type Tables, traitorsInState } from "../states/tables.ts";
import { vacatedClasses } from "./vacated-classes.ts";

/**
 * A graph in which fair cycles are sought: the state graph, or its product with a Büchi automaton.
 */
export interface FairGraph {
  readonly size: number;
  /**
   * Whether only weak fairness is assumed, because the scenario lists nothing as `stronglyFair`.
   */
  readonly isWeak: boolean;
  /**
   * Returns the successors of a vertex, in `to` from index `begin` up to `end`; -1 stands for a
   * state that is not stored. This is cheaper than `steps`, since it computes no fairness classes.
   */
  edges(row: number): {
    readonly to: ArrayLike<number>;
    readonly begin: number;
    readonly end: number;
  };
  /**
   * Returns the transitions from a vertex, labelled with fairness classes: sets of actions that a
   * fair run must not neglect forever. A transition makes the classes in `enables` count as enabled
   * at the vertex. Taking it gives the classes in `serves` their turn.
   */
  steps(row: number): readonly ClassifiedStep[];
}

export const fairGraphOf = (search: FoundGraph): FairGraph => {
  const { found, tables } = search;
  return {
    size: found.size,
    isWeak: tables.fairness.isWeak,
    edges: (row) => (row < found.expanded ? found.edges(row) : { to: [], begin: 0, end: 0 }),
    steps: (row) => stepsFrom(search, row),
  };
};

/**
 * An edge of the state graph, labelled with the fairness conditions that it affects. A self-loop is
 * such an edge only if taking it satisfies a fairness condition.
 */
export interface ClassifiedStep extends NumberedAction, Classes {
  readonly to: number;
}

/**
 * Returns the transitions from a state, labelled with fairness classes: sets of actions that a fair
 * run must not neglect forever. A transition makes the classes in `enables` count as enabled in the
 * state. Taking it gives the classes in `serves` their turn.
 *
 * Receiving a traitor's message that has no effect is included, as a self-loop whose `number` is
 * -1.
 * @param row the index of an expanded state within the scenario's bounds.
 */
export const stepsFrom = (
  { found, tables }: FoundGraph,
  row: number,
): readonly ClassifiedStep[] => {
  const from = found.columns(row);
  const traitors = [...traitorsInState(tables, from)];
  const steps: ClassifiedStep[] = [];
  const add = (
    action: Action,
    number: number,
    to: number,
    sends: readonly number[],
    after = from,
  ): void => {
    const transition = { action, changesState: to !== row, sends };
    const { enables, serves: own } = tables.fairness.classify(transition, traitors);
    const serves =
      tables.versions === null ? own : [...own, ...vacatedClasses(tables, from, after)];
    if (to !== row || serves.length > 0) steps.push({ action, number, to, enables, serves });
  };

  // `found.edges` and `successors` list the actions in the same order, so they are paired by index.
  const { to, begin, end } = found.edges(row);
  let at = begin;
  for (const { action, entry, columns } of successors(tables, from))
    add(action, at - begin, to[at++]!, sendsOf(tables, from, entry), columns);
  if (at !== end) throw new Error("a state has other edges than successors");

  for (const action of noOpLies(tables, from)) add(action, -1, row, []);
  return steps;
};

/**
 * Returns, for each node, one forged message that the node consumes without effect. The state graph
 * omits these, but for fairness they count as steps of the node, like messages of a loyal peer.
 */
const noOpLies = (tables: Tables, columns: readonly number[]): readonly Action[] =>
  tables.instance.traitors === 0 || tables.instance.inRounds
    ? []
    : tables.instance.nodes.flatMap((node) => noOpLieTo(tables, columns, node) ?? []);

const noOpLieTo = (tables: Tables, columns: readonly number[], node: Node): Action | null => {
  const { instance, cells, environment, adversary, steps, history } = tables;
  const table = cells[node.index]!;
  const cell = columns[node.index]!;
  if (!table.isUp(cell)) return null;

  const environmentId = columns[cells.length]!;
  const local = table.local(cell);
  const traitors = traitorsInState(tables, columns);
  const { known } = environment.value(environmentId);
  const isNoOp = (step: number): boolean =>
    steps.after(step) === local && steps.sends(step).length === 0 && !history.hasRecorder(step);

  for (const sender of traitors) {
    const open = [sender * instance.nodes.length + node.index];
    const gate = environment.gate({ open, running: [node.index] });
    if (!environment.isOpen(environmentId, gate)) continue;
    for (const [tag, { votes, network }] of node.receives.entries()) {
      if (votes !== null) continue;
      const { offers } = adversary.menuOf(node, tag, { sender, round: 0, traitors, known });
      for (const { envelope: subject } of offers) {
        const lie: Action = { kind: "deliver", node: node.index, subject, said: "lie" };
        const outcomes = steps.outcomesOnLie(node.index, local, subject);
        if (outcomes.length === 0 && discardsDeclined(network)) return { ...lie, kind: "discard" };
        const noOp = outcomes.find(isNoOp);
        if (noOp !== undefined) return withChoice(lie, steps.choice(noOp));
      }
    }
  }
  return null;
};
