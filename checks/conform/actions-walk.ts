/**
 * Generates conformance test cases from the state space of an asynchronous model: every event that
 * a node can receive in a reachable state.
 *
 * The caller visits the explored global states by their index in BFS order (`row`). A node's
 * reaction depends only on its local state and the event, so each (local state, event) pair is
 * generated once, with the path to the first global state in which the pair occurs.
 */
import type { Loss } from "../../impl/adapter.ts";
import { attempt, InvalidModel } from "../base/errors.ts";
import type { Search } from "../engine/search/search.ts";
import type { Tables } from "../engine/states/tables.ts";
import { traitorsOfCell, votesSentTo } from "../engine/transitions/counted-votes.ts";
import type { Instance, Node } from "../model/instance.ts";
import type { Action } from "../semantics/actions.ts";
import { inputEvent, messageEvent, NONE } from "../semantics/network/events.ts";
import { deliverable } from "../semantics/network/inbox.ts";
import { eventOfAction, lossAfter } from "./action-events.ts";
import { withoutAge, elapseEventOfAction } from "./clocks.ts";
import type { Stimulus } from "./comparer.ts";
import { addPair, type CoveredPairs, emptyCoveredPairs } from "./covered-pairs.ts";
import { type Interruption, interruptionsOf } from "./interruptions.ts";
import { modelStepOf } from "./model-memos.ts";
import {
  type EventHistory,
  eventsOf,
  type ExpectedStep,
  noEvents,
  type Situation,
  type TestCase,
} from "./test-cases.ts";

/**
 * A node in some local state, with the interruptions to test there. An interruption is a crash or a
 * second event that occurs while the node is still handling an event.
 */
interface InterruptionCase extends Situation {
  readonly interruptions: readonly Interruption[];
}

/** A node in a reachable local state, with the events that it can receive in that state. */
interface ReachedNode extends Pick<Situation, "node" | "local"> {
  /** The id of the node's local state, inbox and up/down status in the engine's tables. */
  readonly cell: number;
  /** The events that led to the local state. If absent, they follow from the BFS path. */
  readonly past?: EventHistory;
  readonly stimuli: readonly Stimulus[];
}

/**
 * One pass over an explored state space. It remembers what it has visited, so use a separate
 * instance for each of `visit`, `afterNotices` and `interruptions`.
 */
export class ActionsWalk {
  readonly #search: Search;
  /**
   * For each node, the (cell, context) pairs for which test cases were generated. A cell is a local
   * state with its inbox. The context makes the same cell count as new in two cases:
   * - in a model with signatures, it is the id of the shared part of the global state, which holds
   *   the signatures that traitors know;
   * - otherwise, in `afterNotices`, it is an id of the remaining fault budgets.
   *
   * In all other cases the context is 0.
   */
  readonly #visited: CoveredPairs;
  /**
   * Per node, the (local state, event) pairs already covered, with a separate set for restarts
   * after a power loss.
   */
  readonly #covered: CoveredPairs;
  /**
   * The test cases already generated in which a crash or a second event interrupts a handler. Each
   * key consists of the node, its local state and the events.
   */
  readonly #coveredInterruptions = new Set<string>();

  readonly #untaken: ReadonlySet<number>;

  /**
   * @param untaken the outcomes that the implementation is known not to take. The caller adds to
   * them as it runs test cases, and the walk then avoids the paths through them.
   */
  constructor(search: Search, untaken: ReadonlySet<number>) {
    this.#search = search;
    this.#untaken = untaken;
    const { nodes } = search.tables.instance;
    this.#visited = emptyCoveredPairs(nodes);
    this.#covered = emptyCoveredPairs(nodes);
  }

  /** Yields the test cases of an explored state that no earlier state has covered. */
  *visit(row: number): Generator<TestCase> {
    for (const reached of this.#markNewNodes(row)) {
      const expectations = this.cover(reached);
      if (expectations.length > 0)
        yield { ...this.pathTo(row, reached.node), ...reached, expectations };
    }
  }

  /**
   * Yields test cases in which one of the node's connections has broken earlier. Real code often
   * remembers a break even if the model's state does not. Ordinary test cases miss that, since they
   * reach each model state by a shortest path, without breaks. So a case is repeated on paths with
   * breaks: once for each different `Disconnected` or `Reconnected` event that the node got last.
   *
   * Also yields a null test case after each state, so that the caller can check its limits.
   */
  *afterNotices(): Generator<readonly [row: number, testCase: TestCase | null]> {
    const { tables, found } = this.#search;
    const { instance, envelopes, environment } = tables;
    const phases = new Map<string, number>();
    const coveredAfter = new Map<number, CoveredPairs>();
    const isNotice = ({ event }: Stimulus): boolean =>
      event >= 0 && (event & 1) === 0 && envelopes.isNotice(event >> 1);

    for (let row = 0; row < found.size; row++) {
      const { left } = environment.value(found.columns(row)[instance.nodes.length]!);
      const faults = left.filter((_, pool) => instance.budgets.pools[pool]!.isLimit !== true);
      const phase = phases.getOrInsertComputed(faults.join(), () => phases.size);
      for (const reached of this.#markNewNodes(row, phase)) {
        const path = this.pathTo(row, reached.node);
        const notice = eventsOf(path.past).findLast(isNotice);
        if (notice === undefined) continue;

        const key = withoutAge(tables, notice.event);
        const covered = coveredAfter.getOrInsertComputed(key, () =>
          emptyCoveredPairs(instance.nodes),
        );
        const expectations = this.cover(reached, covered);
        if (expectations.length > 0)
          yield [row, { ...path, ...reached, expectations, isRepeated: true }];
      }
      yield [row, null];
    }
  }

  /**
   * Yields the test cases of an explored state in which a node is interrupted while it handles an
   * event. Cases that an earlier state has yielded are skipped.
   * @param overlaps whether a second event counts as an interruption, besides a crash.
   */
  *interruptions(row: number, overlaps: boolean): Generator<InterruptionCase> {
    const { tables } = this.#search;
    for (const reached of this.#markNewNodes(row)) {
      const { node, local, cell, stimuli } = reached;
      const table = tables.cells[node.index]!;
      if (!table.isUp(cell)) continue;

      const inbox = table.messagesOf(cell).slice();
      const events = stimuli.map(({ event }) => event);
      const arrivals = { node, local, inbox, events };
      const interruptions: Interruption[] = [];
      for (const event of events)
        for (const interruption of interruptionsOf(tables, arrivals, event, overlaps)) {
          const first = withoutAge(tables, interruption.first);
          const second = withoutAge(tables, interruption.second);
          const key = [node.index, local, first, second, interruption.isReversible].join();
          if (this.#coveredInterruptions.has(key)) continue;
          this.#coveredInterruptions.add(key);
          interruptions.push(interruption);
        }

      if (interruptions.length > 0)
        yield { ...this.pathTo(row, reached.node), ...reached, interruptions };
    }
  }

  /**
   * Returns the nodes of the global state `row` that may need new test cases, because their
   * combination of local state and inbox has not been seen before. Marks these combinations as
   * seen.
   * @param phase an id of the remaining fault budgets. Pass it to make the same combination count
   * as new after each fault.
   */
  #markNewNodes(row: number, phase = 0): readonly ReachedNode[] {
    const reached: ReachedNode[] = [];

    const { instance, cells, environment } = this.#search.tables;
    const columns = this.#search.found.columns(row);
    for (const node of instance.nodes) {
      const cell = columns[node.index]!;
      const isUp = cells[node.index]!.isUp(cell);
      if (!isUp && (node.faults.restart < 0 || !cells[node.index]!.isDown(cell))) continue;

      if (!this.isFollowed(row, node)) continue;

      const loss = isUp ? "nothing" : this.lossBefore(row, node);
      const visited = this.#visited[node.index]![loss];
      // Traitors that have collected more signatures can forge more messages. So in a model with
      // signatures, visit the node again for each value of the shared state (the environment),
      // which holds those signatures.
      const environmentColumn = instance.signatures.isEmpty ? 0 : columns[instance.nodes.length]!;
      if (!addPair(visited, cell, instance.signatures.isEmpty ? phase : environmentColumn))
        continue;

      const { known } = environment.value(environmentColumn);
      const stimuli = isUp
        ? this.#stimuli(node, cell, known)
        : inputStimuli(node, true).map(({ event }) => ({ event, loss }));
      const countsVotes = node.receives.some(({ votes }) => votes !== null);
      const locals = countsVotes
        ? this.#replaySingleVotes(row, node, cell)
        : [{ local: cells[node.index]!.local(cell) }];
      for (const replayed of locals) reached.push({ node, cell, stimuli, ...replayed });
    }
    return reached;
  }

  /** Whether the path to a state avoids the outcomes that a node's implementation does not take. */
  isFollowed(row: number, node: Node): boolean {
    if (this.#untaken.size === 0) return true;
    const { tables, found } = this.#search;
    const rows = found.rowsTo(row);
    return eventsOf(this.pathTo(row, node).past).every((entry) => {
      if (entry.choice === undefined) return true;
      const local = tables.cells[node.index]!.local(found.columns(rows[entry.at]!)[node.index]!);
      return !this.#untaken.has(modelStepOf(tables, node, local, entry));
    });
  }

  /**
   * Lists the events that a running node can receive: deliverable messages, messages that traitors
   * can forge, timers and requests.
   */
  #stimuli(node: Node, cell: number, knownSignatures: readonly number[]): readonly Stimulus[] {
    const { envelopes, cells, adversary, coalitions } = this.#search.tables;
    const table = cells[node.index]!;
    const traitors = coalitions[table.coalition(cell)]!;
    const inbox = table.messagesOf(cell).slice();
    return [
      ...deliverable(inbox, envelopes).map((at) => ({ event: messageEvent(inbox[at]!) })),
      ...[...traitors].flatMap((sender) =>
        adversary
          .menu(node, { sender, round: 0, traitors, known: knownSignatures })
          .offers.map(({ envelope }) => ({ event: messageEvent(envelope) })),
      ),
      ...inputStimuli(node, false),
    ];
  }

  /**
   * Marks the given events as covered in the node's local state. Returns the events that were not
   * covered before, each with the model's transition.
   */
  cover(
    { node, local, stimuli }: Omit<ReachedNode, "cell">,
    covered = this.#covered,
  ): readonly ExpectedStep[] {
    const { tables } = this.#search;
    const { steps } = tables;
    return stimuli.flatMap(({ event, ...loss }) => {
      const pairs = covered[node.index]![loss.loss ?? "nothing"];
      if (!addPair(pairs, local, withoutAge(tables, event))) return [];
      // If the rule fails with `InvalidModel`, the event is skipped. It cannot occur in this local
      // state in any run, or the search would have reported the error.
      const step = attempt(() => steps.firstStep(node.index, local, event));
      // Skip restarts that are disabled in the model.
      if (step instanceof InvalidModel || (step === NONE && loss.loss !== undefined)) return [];
      if (steps.choice(step) === undefined) return [{ event, ...loss, step }];
      return steps
        .siblings(step)
        .map((outcome) => ({ event, ...loss, step: outcome, choice: steps.choice(outcome) }));
    });
  }

  /**
   * Undoes the vote-counting reduction, which delivers a quorum of votes in one step. An
   * implementation receives and stores votes one at a time, so it has intermediate states that the
   * reduction skips. This replays the path to the global state `row` with single votes, and yields
   * the node's resulting state. It then delivers the votes in flight one by one, and yields the
   * state after each.
   */
  *#replaySingleVotes(row: number, node: Node, cell: number): Generator<ReplayedNode> {
    const { tables, found } = this.#search;
    const { initial, past, at: end } = this.pathTo(row, node);
    const rows = found.rowsTo(row);

    let start: ReplayedNode = { local: initial, past: noEvents };
    for (const { prev: _, at, ...stimulus } of eventsOf(past)) {
      const before = found.columns(rows[at]!)[node.index]!;
      for (const event of singleEvents(tables, node, before, stimulus.event))
        start = afterEvent(tables, node, start, { ...stimulus, event, at }) ?? start;
    }
    yield start;

    for (const votes of votesSentTo(tables, node, cell)) {
      let replayed: ReplayedNode | null = start;
      for (const vote of votes) {
        replayed = afterEvent(tables, node, replayed, { event: messageEvent(vote), at: end });
        if (replayed === null) break;
        yield replayed;
      }
    }
  }

  /**
   * Returns whether a stopped node lost its unsynced writes, by finding its crash or power loss on
   * the path to a state.
   */
  lossBefore(row: number, { index, faults }: Node): Loss {
    if (faults.powerLoss < 0) return "nothing";

    const { found, tables } = this.#search;
    const { cells, environment, instance } = tables;
    let firstDown = row;
    let parent = found.parentOf(row);
    while (parent >= 0 && !cells[index]!.isUp(found.columns(parent)[index]!)) {
      firstDown = parent;
      parent = found.parentOf(parent);
    }

    const budgetIn = (state: number): number =>
      environment.value(found.columns(state)[instance.nodes.length]!).left[faults.powerLoss]!;
    return parent >= 0 && budgetIn(firstDown) < budgetIn(parent) ? "unsynced" : "nothing";
  }

  /** Returns a node's initial state, and the events it received on the path to a stored state. */
  pathTo(row: number, node: Node): Pick<Situation, "initial" | "past" | "at"> {
    const { actions, outcomes } = this.#search.found.pathTo(row);
    const { instance, steps } = this.#search.tables;
    const initial = steps.internState(node.index, outcomes[node.index]!.state);
    return { initial, past: pastOf(instance, node, actions), at: actions.length };
  }
}

/** Lists a node's restart events if `areRestarts` is set, and else its timers and requests. */
export const inputStimuli = ({ inputs }: Node, areRestarts: boolean): readonly Stimulus[] =>
  inputs.flatMap(({ kind }, input) =>
    (kind === "restart") === areRestarts ? [{ event: inputEvent(input) }] : [],
  );

/**
 * Returns the events of a node along a path, including discarded messages and the passing of time.
 */
const pastOf = (instance: Instance, node: Node, actions: readonly Action[]): EventHistory => {
  let past = noEvents;
  let loss: Loss | null = node.startsDown ? "nothing" : null;
  for (const [at, action] of actions.entries()) {
    const isActor = action.node === node.index;
    const event =
      elapseEventOfAction(instance, node, action) ?? (isActor ? eventOfAction(action) : null);
    const choice = isActor ? action.choice : undefined;
    if (event !== null) past = { prev: past, event, at, choice, ...(loss !== null && { loss }) };
    if (isActor) loss = lossAfter(action, loss);
  }
  return past;
};

/** A node's local state, and the event history that led to it. */
type ReplayedNode = Pick<Situation, "local" | "past">;

/**
 * Expands an action into single events: if the vote-counting reduction delivers a vote together
 * with others in one step, the other votes come first.
 */
const singleEvents = (tables: Tables, node: Node, cell: number, event: number): number[] => {
  const { voteGroups, cells, envelopes } = tables;
  const isVote = (event & 1) === 0 && node.receives[envelopes.tag(event >> 1)]!.votes !== null;
  if (!isVote) return [event];
  const sent = cells[node.index]!.messagesOf(cell).slice();
  const votes = voteGroups.matching(event >> 1, sent, traitorsOfCell(tables, node, cell));
  return votes.slice(0, votes.indexOf(event >> 1) + 1).map(messageEvent);
};

/** Applies an event to a node. Returns null if the event is disabled, such as a duplicate vote. */
const afterEvent = (
  tables: Tables,
  node: Node,
  { local, past }: ReplayedNode,
  next: Omit<EventHistory, "prev">,
): ReplayedNode | null => {
  const { steps } = tables;
  const before = next.loss === "unsynced" ? steps.afterPowerLoss(node, local) : local;
  const step = modelStepOf(tables, node, before, next);
  return step === NONE ? null : { local: steps.after(step), past: { prev: past, ...next } };
};
