/** Time in the reference semantics: when it may pass, and what that does to a global state. */
import type { Instance, Node } from "../../model/instance.ts";
import { driftingNode, driftOf, isSlowDrift, type Action } from "../actions.ts";
import type { EnvelopeTable } from "../network/envelopes.ts";
import { messageEvent } from "../network/events.ts";
import { clockOf, elapsed } from "../time/clock.ts";
import {
  agedBy,
  isTimely,
  passageOf,
  timingOf,
  type Passage,
  type Timing,
} from "../time/passage.ts";
import { hasBudget, Impossible, spend, type GlobalState, type Guard } from "./world.ts";

interface Timed {
  readonly world: GlobalState;
  /** By node; null for a traitor. */
  readonly timings: readonly (Timing | null)[];
  readonly passage: Passage | null;
}

export class WorldTime {
  readonly #instance: Instance;
  readonly #envelopes: EnvelopeTable;
  readonly #accepts: Guard;
  /** Listing a state's actions and taking one of them need the same clocks. */
  #latest: Timed | null = null;

  constructor(instance: Instance, envelopes: EnvelopeTable, accepts: Guard) {
    this.#instance = instance;
    this.#envelopes = envelopes;
    this.#accepts = accepts;
  }

  /** Yields the enabled `elapse` actions, longest first, then `stabilise`. */
  *passing(world: GlobalState): Generator<Action> {
    const { time, budgets } = this.#instance;
    if (time === null) return;
    const { least, most } = this.#timed(world).passage ?? { least: 1, most: 0 };
    for (let subject = most; subject >= least; subject -= time.resolution)
      yield { kind: "elapse", node: -1, subject };
    if (hasBudget(world, budgets.ofStabilising)) yield { kind: "stabilise", node: -1, subject: 0 };
  }

  /** Yields the enabled drifts. */
  *drifts(world: GlobalState): Generator<Action> {
    for (const node of this.#instance.nodes) {
      if (!hasBudget(world, node.faults.drift) || !this.#isRunning(world, node)) continue;
      for (const isSlow of this.#timed(world).passage === null ? [false] : [false, true])
        yield { kind: "drift", node: node.index, subject: driftOf(node.index, isSlow) };
    }
  }

  /**
   * Lets time pass. It may stop where the search would not, since nothing can happen there.
   * @throws Impossible
   */
  elapse(world: GlobalState, duration: number, except = -1): GlobalState {
    const { time, nodes } = this.#instance;
    if (time === null)
      throw new Impossible("the model has no countdown, and the scenario no delay");
    const { passage } = this.#timed(world);
    if (passage === null)
      throw new Impossible("time cannot pass: a timer or message is due, or no clock is running");
    if (duration > passage.most)
      throw new Impossible(`${duration} cannot elapse: the next deadline is in ${passage.most}`);
    if (duration <= 0 || duration % time.resolution !== 0)
      throw new Impossible(`${duration} is no positive multiple of ${time.resolution}`);
    const stands = (node: number): boolean => node === except || world.traitors.includes(node);
    return {
      ...world,
      states: world.states.map((state, at) =>
        stands(at) ? state : elapsed(nodes[at]!, state, duration),
      ),
      inboxes: isTimely(this.#instance, world.left)
        ? nodes.map((node) => agedBy(this.#inboxOf(world, node), duration))
        : world.inboxes,
    };
  }

  /** A slow clock stands still while one unit elapses; a fast one advances alone. */
  drift(world: GlobalState, subject: number): GlobalState {
    const node = this.#instance.nodes[driftingNode(subject)]!;
    const { left } = spend(world, node.faults.drift, `drift of ${node.id}`);
    if (!this.#isRunning(world, node))
      throw new Impossible(`no countdown of ${node.id} is running`);
    const { resolution } = this.#instance.time!;
    if (isSlowDrift(subject)) return { ...this.elapse(world, resolution, node.index), left };
    const state = elapsed(node, world.states[node.index]!, resolution);
    return { ...world, left, states: world.states.with(node.index, state) };
  }

  #isRunning(world: GlobalState, { index }: Node): boolean {
    return (this.#timed(world).timings[index]?.clock.deadline ?? Infinity) < Infinity;
  }

  #timed(world: GlobalState): Timed {
    if (this.#latest?.world === world) return this.#latest;
    const timings = this.#instance.nodes.map((node) =>
      world.traitors.includes(node.index)
        ? null
        : timingOf(
            clockOf(this.#instance, node, world.states[node.index]!),
            world.up[node.index]!,
            this.#inboxOf(world, node),
            (envelope) => this.#accepts(world, node, messageEvent(envelope)),
          ),
    );
    return (this.#latest = { world, timings, passage: passageOf(this.#instance, timings, world) });
  }

  #inboxOf({ inboxes, traitors }: GlobalState, { index }: Node) {
    return { inbox: inboxes[index]!, envelopes: this.#envelopes, traitors: new Set(traitors) };
  }
}
