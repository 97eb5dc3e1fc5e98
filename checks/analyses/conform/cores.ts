/** Runs all nodes of the implementation in lockstep with one random run of the model. */
import type { Adapter, Loss } from "../../../impl/adapter.ts";
import { NONE } from "../../semantics/network/events.ts";
import type { Node } from "../../model/instance.ts";
import { InvalidResult } from "./call-results.ts";
import { Comparer, type Core, type Stimulus, type Mismatch } from "./comparer.ts";
import { type Interruption, InterruptionRunner } from "./interruptions.ts";
import {
  TestCaseRunner,
  noEvents,
  type Divergence,
  type EventHistory,
  type Situation,
} from "./test-case-runner.ts";
import type { ModelMemos } from "./sources.ts";

export class Cores {
  readonly sources: ModelMemos;
  readonly comparer: Comparer;
  /** The model's local state of each node, by node index. */
  readonly locals: number[];
  /** The number of events compared so far, and the nodes that received them. */
  pairs = 0;
  readonly nodes = new Set<string>();
  found: Divergence | null = null;
  /** The interruptions that were compared, each with the number of its suspension points. */
  readonly interrupted: (readonly [Interruption, number])[] = [];

  readonly #initial: readonly number[];
  /** The running implementation nodes; null for roles that only the model plays. */
  readonly #cores: readonly (Core | InvalidResult | null)[];
  readonly #histories: EventHistory[];
  /** For each node: whether it lost its unsynced writes when it last stopped. */
  readonly #losses: Loss[];

  constructor(sources: ModelMemos, adapter: Adapter, states: readonly object[]) {
    this.sources = sources;
    this.comparer = new Comparer(sources, adapter);
    this.locals = states.map((state, node) => sources.steps.internState(node, state));
    this.#initial = [...this.locals];
    this.#histories = states.map(() => noEvents);
    this.#losses = states.map(() => "nothing");
    this.#cores = sources.instance.nodes.map((node) => this.#start(node));
  }

  /**
   * Returns the model's transition for an event in a node's current state, or `NONE` if disabled.
   */
  step({ index }: Node, event: number): number {
    return this.sources.steps.step(index, this.locals[index]!, event);
  }

  /** Applies a step to the model's state of a node. `NONE` changes nothing. */
  take({ index }: Node, step: number): void {
    if (step !== NONE) this.locals[index] = this.sources.steps.after(step);
  }

  /** Crashes a node. The implementation receives no events until the node restarts. */
  stop(node: Node, loss: Loss): void {
    const { index } = node;
    this.locals[index] = this.comparer.before(node, this.locals[index]!, { event: NONE, loss });
    this.#losses[index] = loss;
  }

  /**
   * Delivers an event to both model and implementation, and compares the results.
   * @param at the index of the run's step that the event belongs to.
   */
  deliver(node: Node, event: number, at: number, isOffPath = false): void {
    const { index } = node;
    const step = this.step(node, event);
    const core = this.#cores[index]!;
    if (core === null) return this.take(node, step);
    const local = this.locals[index]!;
    const past = this.#histories[index]!;
    this.pairs++;
    this.nodes.add(node.id);
    const stimulus = this.#stimulus(node, event);
    const mismatch = this.#compared(core, node, stimulus, step);
    if (mismatch !== null) this.found ??= { node, past, event, at, local, step, mismatch };
    this.#histories[index] = { prev: past, ...stimulus, at, isOffPath };
    this.take(node, step);
  }

  /**
   * Delivers events that are disabled in the model, before the action at index `at`. The node must
   * ignore them, so they are checked as a batch, and individually only if the batch fails.
   */
  deliverDeclined(node: Node, events: readonly number[], at: number): void {
    const core = this.#cores[node.index]!;
    if (events.length === 0 || core === null || core instanceof InvalidResult) return;
    const stimuli = events.map((event) => ({ event }));
    this.pairs += events.length;
    this.nodes.add(node.id);
    const past = this.#histories[node.index]!;
    const all = stimuli.reduce<EventHistory>(
      (prev, one) => ({ prev, ...one, at, isOffPath: true }),
      past,
    );
    this.#histories[node.index] = all;
    const local = this.locals[node.index]!;
    if (this.comparer.ignores(() => core, node, local, stimuli)) return;
    this.found ??= this.#firstDivergence(node, all);
    // A nondeterministic bug may not recur on replay, so redeliver to the running node.
    for (const event of events) if (this.found === null) this.deliver(node, event, at, true);
  }

  /** Returns a node's current state and history, before the action at index `at`. */
  situation(node: Node, at: number): Situation {
    const { index } = node;
    const [initial, local] = [this.#initial[index]!, this.locals[index]!];
    return { node, initial, local, past: this.#histories[index]!, at };
  }

  /** Compares an interruption on a copy of an asynchronous node. The run is not affected. */
  interrupt(situation: Situation, interruption: Interruption): void {
    const runner = new InterruptionRunner(this.sources, this.comparer, situation);
    this.found ??= runner.run(interruption);
    this.interrupted.push([interruption, runner.interleavings]);
  }

  /**
   * Replays a node's event history, and returns the first event at which it diverges from the
   * model.
   */
  #firstDivergence(node: Node, past: EventHistory): Divergence | null {
    const runner = new TestCaseRunner(this.sources, this.comparer);
    return runner.firstDivergence({ node, initial: this.#initial[node.index]! }, past);
  }

  #stimulus({ index, inputs }: Node, event: number): Stimulus {
    const isRestart = (event & 1) === 1 && inputs[event >> 1]?.kind === "restart";
    return isRestart ? { event, loss: this.#losses[index]! } : { event };
  }

  #compared(
    core: Core | InvalidResult,
    node: Node,
    event: Stimulus,
    step: number,
  ): Mismatch | null {
    const local = this.locals[node.index]!;
    return core instanceof InvalidResult
      ? this.comparer.failed(node, local, step, core)
      : this.comparer.compare(core, node, local, event, step);
  }

  #start(node: Node): Core | InvalidResult | null {
    if (!this.comparer.isCompared(node)) return null;
    try {
      return this.comparer.start(node, this.locals[node.index]!);
    } catch (error) {
      if (error instanceof InvalidResult) return error;
      throw error;
    }
  }
}
