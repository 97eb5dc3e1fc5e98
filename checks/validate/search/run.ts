/**
 * The run of the model that explains the log so far. The runs that the search has tried form a
 * tree, whose edges are moves and whose vertices are called points. `ExplainingRun` holds the
 * global state at one point, and reaches other points by reverting and reapplying moves, without
 * calling rules. To bound memory, old moves are made final ("settled"), which moves the root of the
 * tree forward.
 */
import type { Node } from "../../model/instance.ts";
import type { RecordedJointStep } from "../../model/recorders.ts";
import { runDown } from "../../model/schema/countdowns.ts";
import type { Line, NodeLines } from "../lines/line.ts";
import type { LogSetup } from "../lines/setup.ts";
import type { LogInvariants } from "./invariants.ts";
import type { Observable } from "./observer.ts";
import { type SentMessages, type Receipt, revertAll } from "./network.ts";
import type { LineStepper } from "./stepper.ts";
import type { StepChain, TakenStep, LocalState } from "./steps.ts";

/**
 * What one node does in the model without interleaving: it starts, takes the steps that one log
 * line describes, or takes steps that the log omits.
 */
export interface LogMove extends StepChain {
  readonly node: Node;
  readonly line: Line | null;
  /**
   * Set if the move's log line is a restart, and the crash before it lost the effects of the node's
   * preceding lines. The model's run skips those lines.
   */
  readonly undoes?: Undoing;
}

/** The steps that a node lost in a crash, which are left out of the explaining run. */
export interface Undoing {
  readonly restart: Line;
  /**
   * The node's state if the crash had lost no step. It is set only if the logged restart is
   * impossible from that state, which proves that steps were lost. Null if the log is also
   * consistent with no loss.
   */
  readonly unfit: object | null;
  /**
   * How many log lines the search had matched with steps of the model when it came to the line
   * `restart`.
   */
  readonly position: number;
  /** The steps that the crash lost, oldest first, each with its log line. */
  readonly steps: readonly { readonly taken: TakenStep; readonly line: Line | null }[];
}

export interface RunViolation {
  readonly property: string;
  readonly move: LogMove;
  /** The step that violates the property. */
  readonly taken: TakenStep;
  /**
   * The state before the step; null if an initial state or the passing of time causes the
   * violation.
   */
  readonly before: Observable | null;
  readonly after: Observable;
}

/** A node's state in the model, and its position in its log. */
export interface NodeProgress extends LocalState {
  readonly isUp: boolean;
  /** The node's latest log line that the model's run has matched; null before its first line. */
  readonly line: Line | null;
  /** The index of the node's next log line. */
  readonly cursor: number;
  /** The number of unlogged steps that the node has taken since its last line. */
  readonly unlogged: number;
  /**
   * The node's latest crashes that undid some of its logged steps. If another node logs a message
   * that the model never sent, these undone steps may explain why the message is missing.
   */
  readonly undoings: readonly Undoing[];
}

/** A vertex in the tree of tried runs, with what is needed to apply and revert the move into it. */
export interface RunPoint {
  /** The previous point of the run. Null at the root, beyond which the search cannot backtrack. */
  parent: RunPoint | null;
  readonly depth: number;
  /** The number of log lines that the run explains up to this point. */
  readonly position: number;
  /** The move that leads to this point; null at depth 0. */
  readonly move: LogMove | null;
  /** The acting node's state and position in its log, before the move that leads to this point. */
  readonly before: NodeProgress;
  readonly after: NodeProgress;
  /**
   * One step may be recorded in the logs of several nodes, and then advances them all. For each
   * such node besides the acting node, this holds its state and log position before and after the
   * step.
   */
  readonly others: readonly { index: number; before: NodeProgress; after: NodeProgress }[];
  readonly history: object;
  /** The first violation of an invariant up to this point. */
  readonly violation: RunViolation | null;
  receipts: readonly Receipt[];
}

/** The components of one trace validation, which the search and the explanations share. */
export interface SearchParts {
  readonly setup: LogSetup;
  readonly logs: readonly NodeLines[];
  readonly network: SentMessages;
  readonly stepper: LineStepper;
  readonly run: ExplainingRun;
}

const NONE: readonly never[] = [];
const UNSTARTED: NodeProgress = {
  state: {},
  isUp: true,
  line: null,
  cursor: 0,
  unlogged: 0,
  undoings: NONE,
};
const UNDOINGS_KEPT = 8;

type ObservedNodes = Observable["nodes"][number][];

/**
 * Sets the nodes of a joint step to their states before or after the step. All these nodes are up.
 */
const setJointStates = (
  nodes: ObservedNodes,
  joint: RecordedJointStep,
  side: "before" | "after",
): void => {
  for (const [at, index] of joint.step.nodes.entries())
    nodes[index] = { state: joint[side][at]!, isUp: true };
};

export class ExplainingRun {
  /**
   * The positions along the current run, from the earliest to which the search can backtrack up to
   * the latest. The first moves of a run start the nodes, in order.
   */
  readonly points: RunPoint[];
  /** Each node's state and position in its log, at the end of the current run. */
  readonly nodes: NodeProgress[];
  /** Each node's state and log position at the earliest point to which the search can backtrack. */
  readonly atRoot: NodeProgress[];
  readonly #setup: LogSetup;
  readonly #network: SentMessages | null;
  readonly #invariants: LogInvariants;

  /** @param network null if the run only replays moves, to check the invariants after them. */
  constructor(setup: LogSetup, network: SentMessages | null, invariants: LogInvariants) {
    const { nodes, model } = setup.instance;
    this.#setup = setup;
    this.#network = network;
    this.#invariants = invariants;
    this.nodes = nodes.map(() => UNSTARTED);
    this.atRoot = [...this.nodes];

    const before = UNSTARTED;
    const after = UNSTARTED;
    const history = model.history?.initial ?? {};
    const origin = { parent: null, depth: 0, position: 0, move: null, others: NONE };
    this.points = [{ ...origin, before, after, history, violation: null, receipts: NONE }];
  }

  get tip(): RunPoint {
    return this.points.at(-1)!;
  }

  /** Makes a move from the current point, and checks the invariants after each of its steps. */
  extend(move: LogMove): void {
    const parent = this.tip;
    const { node, line, taken, state, clock, undoes } = move;
    const before = this.nodes[node.index]!;
    const isStart = before === UNSTARTED;
    const depth = parent.depth + 1;

    let { history, violation } = parent;
    let { isUp } = before;
    const nodes = this.#observedAt(move);
    for (const step of taken) {
      const kind = step.handler?.kind;
      if (kind === undefined && !isStart) continue;
      const isInitial = isStart || kind === "start";
      const nodeBefore = { state: step.before, isUp };

      // The time that passes before a step can violate an invariant too.
      if (this.#setup.time !== null && !isInitial && violation === null) {
        nodes[node.index] = nodeBefore;
        const property = this.#invariants.check({ nodes, history }, "time");
        if (property !== null)
          violation = {
            property,
            move,
            taken: step,
            before: null,
            after: { nodes: [...nodes], history },
          };
      }

      const historyBefore = history;
      isUp = isStart ? !node.startsDown : kind !== "crash";
      history = this.#invariants.record(history, node, step);
      // Invariants are checked once all nodes have started, and only up to the first violation.
      if (violation !== null || depth < nodes.length) continue;
      const isUnchanged =
        !step.joint &&
        step.after === step.before &&
        history === historyBefore &&
        isUp === nodeBefore.isUp;
      if (isUnchanged && !isInitial) continue;

      nodes[node.index] = { state: step.after, isUp };
      if (step.joint) setJointStates(nodes, step.joint, "after");
      const property = this.#invariants.check({ nodes, history }, isInitial ? "start" : "step");
      if (property === null) continue;

      const nodesBefore = nodes.with(node.index, nodeBefore);
      if (step.joint) setJointStates(nodesBefore, step.joint, "before");
      const around = {
        before: isInitial ? null : { nodes: nodesBefore, history: historyBefore },
        after: { nodes: [...nodes], history },
      };
      violation = { property, move, taken: step, ...around };
    }

    const cursor = line === null ? before.cursor : line.index + 1;
    const unlogged = line === null && !isStart ? before.unlogged + taken.length : 0;
    const undoings = undoes ? [...before.undoings, undoes].slice(-UNDOINGS_KEPT) : before.undoings;
    const after = { state, clock, isUp, line: line ?? before.line, cursor, unlogged, undoings };
    const position = parent.position + cursor - before.cursor;
    this.#apply({
      parent,
      depth,
      position,
      move,
      before,
      after,
      others: line?.sharers ? this.#advanceSharers(move, line.sharers) : NONE,
      history,
      violation,
      receipts: NONE,
    });
  }

  #advanceSharers({ node, taken }: LogMove, sharers: readonly number[]): RunPoint["others"] {
    const joint = taken.find((step) => step.joint)?.joint;
    return sharers.flatMap((index) => {
      if (index === node.index) return [];
      const before = this.nodes[index]!;
      const at = joint?.step.nodes.indexOf(index) ?? -1;
      const jointEffect = at < 0 ? {} : { state: joint!.after[at]!, unlogged: 0 };
      return { index, before, after: { ...before, ...jointEffect, cursor: before.cursor + 1 } };
    });
  }

  /**
   * Returns all nodes' states at the time of a move, for checking invariants. A node's stored state
   * dates from its own last step, so its countdowns, such as a lease, must be reduced by the time
   * that has passed since that step. Only logs from the simulator say how much has passed. With
   * other logs, the state is marked `isStale`: its countdowns may be too high.
   */
  #observedAt({ line: next }: LogMove): ObservedNodes {
    const { time, instance } = this.#setup;
    if (time === null) return [...this.nodes];
    return this.nodes.map(({ state, isUp, clock, line }, index) => {
      const then = line && line.stamp?.clocks[line.file];
      const now = line && next?.stamp?.clocks[line.file];
      if (clock === undefined || typeof then !== "number" || typeof now !== "number")
        return { state, isUp, isStale: true };
      const duration = (now - then) / time.unit! + (line!.time ?? clock.now) - clock.now;
      return { state: runDown(instance.nodes[index]!.shape, state, Math.max(0, duration)), isUp };
    });
  }

  /**
   * Makes `target` the current point, by reverting moves to the common ancestor and applying the
   * moves from there. The target must descend from the root.
   */
  goTo(target: RunPoint): void {
    const forward: RunPoint[] = [];
    let fork = target;
    for (; !this.#contains(fork); fork = fork.parent!) forward.push(fork);

    while (this.tip !== fork) this.#revert();
    for (const point of forward.toReversed()) this.#apply(point);
    if (target.depth >= this.nodes.length && target.violation === null)
      this.#invariants.skipTo({ nodes: this.nodes, history: target.history });
  }

  /**
   * Whether the search can still backtrack to `point`, a position in the tree of runs that it has
   * tried. To bound memory, the oldest moves of the current run are made final. The result is false
   * if going to `point` would undo such a move.
   */
  reaches(point: RunPoint): boolean {
    let fork: RunPoint | null = point;
    while (fork !== null && !this.#contains(fork)) fork = fork.parent;
    return fork !== null;
  }

  #contains(point: RunPoint): boolean {
    return this.points[point.depth - this.points[0]!.depth] === point;
  }

  /**
   * Makes the run's first `count` moves final, so that the search can no longer backtrack over
   * them. Calls `onSettled` with the point after each of these moves.
   */
  settle(count: number, onSettled: (point: RunPoint) => void): void {
    for (const point of this.points.slice(1, count + 1)) {
      const { node, taken } = point.move!;
      // Clear each parent link, or a point that the search still holds would keep all its ancestors
      // from being garbage-collected.
      point.parent = null;
      this.atRoot[node.index] = point.after;
      for (const { index, after } of point.others) this.atRoot[index] = after;
      for (const { sends } of taken) for (const envelope of sends) this.#network?.settle(envelope);
      onSettled(point);
    }
    this.points.splice(0, count);
    this.#network?.prune();
  }

  #apply(point: RunPoint): void {
    const { node, taken } = point.move!;
    point.receipts = NONE;
    for (const { handler, step, received, sends } of taken) {
      if (this.#network === null) break;
      if (handler?.kind === "crash" || handler?.kind === "restart")
        point.receipts = [...point.receipts, ...this.#network.crash(node.index)];
      if (received !== null) point.receipts = [...point.receipts, this.#network.receive(received)];
      for (const envelope of sends) this.#network.send(envelope, step);
    }

    this.nodes[node.index] = point.after;
    for (const { index, after } of point.others) this.nodes[index] = after;
    this.points.push(point);
  }

  #revert(): void {
    const { move, before, others, receipts } = this.points.pop()!;
    revertAll(receipts);
    for (const { sends } of move!.taken)
      for (const envelope of sends) this.#network?.unsend(envelope);
    this.nodes[move!.node.index] = before;
    for (const other of others) this.nodes[other.index] = other.before;
  }
}
