/** Runs all nodes of the implementation in lockstep with one random run of the model. */
import type { Loss } from "../../impl/adapter.ts";
import { catchError } from "../base/errors.ts";
import type { Node } from "../model/instance.ts";
import type { Counterexample } from "../results/report.ts";
import type { PlainPath } from "../semantics/traces/counterexample.ts";
import { InvalidResult } from "./implementation-calls.ts";
import { isElapse } from "./clocks.ts";
import type { Comparer, Core } from "./comparer.ts";
import type { ComparedInterruption } from "./interruptions.ts";
import { expectedAfter, type ModelMemos, modelStepOf } from "./model-memos.ts";
import { type Divergence, type EventHistory, noEvents, type Situation } from "./test-cases.ts";

/** The initial configuration of a run: each node's initial state, and the set of traitors. */
export type RunStart = Pick<PlainPath, "outcomes" | "traitors">;

/** One node's state in the model, paired with its running implementation. */
interface NodePair {
  /**
   * The implementation's node, or the error with which it failed to start. Null if only the model
   * plays the node's role.
   */
  readonly core: Core | InvalidResult | null;
  readonly initial: number;
  local: number;
  past: EventHistory;
  /** Which disk writes the node lost when it stopped; null while the node is up. */
  loss: Loss | null;
}

/**
 * A run in which the model and the implementation receive the same events. `Step` is the unit that
 * shrinking removes from a failing run: an action, or in synchronous rounds a traitor's lie.
 */
export abstract class Lockstep<Step = unknown> {
  readonly comparer: Comparer;
  /** All steps so far, up to the first difference between model and implementation. */
  readonly taken: Step[] = [];
  /** The number of (local state, event) pairs compared so far, including repetitions. */
  pairs = 0;
  /** The ids of the nodes at which an event has been compared. */
  readonly nodes = new Set<string>();
  readonly interrupted: ComparedInterruption[] = [];
  divergence: Divergence | null = null;
  protected readonly memos: ModelMemos;
  protected readonly start: RunStart;
  protected readonly byNode: readonly NodePair[];
  /** The index of the step of the model's trace that the next event belongs to. */
  protected at = 0;

  constructor(comparer: Comparer, start: RunStart) {
    const { instance, steps } = comparer.memos;
    this.comparer = comparer;
    this.memos = comparer.memos;
    this.start = start;
    this.byNode = instance.nodes.map((node) => {
      const initial = steps.internState(node.index, start.outcomes[node.index]!.state);
      const startCore = (): Core => comparer.start(node, initial);
      const core = comparer.isCompared(node) ? catchError(InvalidResult, startCore) : null;
      return {
        core,
        initial,
        local: initial,
        past: noEvents,
        loss: node.startsDown ? "nothing" : null,
      };
    });
  }

  /** How much of each of the scenario's budgets the run has spent. */
  get spent(): readonly number[] {
    return [];
  }

  /** Returns the first `count` steps of the model's trace. */
  abstract trace(count: number): Counterexample;

  /**
   * Starts a new run from the same initial state, with a subset of this failing run's steps. Steps
   * that are impossible in the new run are skipped.
   */
  abstract replay(steps: readonly Step[]): Lockstep<Step>;

  /**
   * Returns the lists of steps from which shrinking may start, in order of preference. The first
   * list that reproduces the failure is used.
   */
  shrinkCandidates(): readonly (readonly Step[])[] {
    return [this.taken];
  }

  /** The model's transition for an event in a node's current state, or `NONE` if disabled. */
  protected step(node: Node, event: number, choice?: string): number {
    return modelStepOf(this.memos, node, this.byNode[node.index]!.local, { event, choice });
  }

  protected situation(node: Node): Situation {
    const { initial, local, past } = this.byNode[node.index]!;
    return { node, initial, local, past, at: this.at };
  }

  /**
   * Delivers an event to both model and implementation, and compares the results. If the rule
   * chooses, the implementation is asked for the outcome `choice`, and the model follows the
   * outcome that it takes. Returns the label of that outcome.
   */
  protected deliver(
    node: Node,
    event: number,
    isOffPath = false,
    choice?: string,
  ): string | undefined {
    const pair = this.byNode[node.index]!;
    let step = this.step(node, event, choice);
    if (pair.core !== null) {
      this.pairs++;
      this.nodes.add(node.id);
      const stimulus = pair.loss === null ? { event, choice } : { event, choice, loss: pair.loss };
      const { taken, mismatch } = this.comparer.match(pair.core, node, pair.local, stimulus, step);
      step = taken;
      if (mismatch !== null) this.divergence ??= { ...this.situation(node), event, step, mismatch };
      pair.past = {
        prev: pair.past,
        ...stimulus,
        choice: this.memos.steps.choice(step),
        at: this.at,
        isOffPath,
      };
    }

    pair.local = expectedAfter(this.memos, node, pair.local, event, step).local;
    if (!isElapse(event)) pair.loss = null;
    return this.memos.steps.choice(step);
  }
}
