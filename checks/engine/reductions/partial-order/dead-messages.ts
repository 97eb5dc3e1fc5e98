/**
 * Infers dead messages. A message is dead in a local state if its delivery has no effect there, nor
 * in any local state that the receiver's known steps lead to.
 */
import { attempt, InvalidModel } from "../../../base/errors.ts";
import { messageEvent, NONE } from "../../../semantics/network/events.ts";
import type { Tables } from "../../states/tables.ts";
import { imagesIn, type Inference } from "./claims.ts";
import { GreatestFixpoint, type Delivery } from "./fixpoint.ts";
import { FAILS, type Probe } from "./probe.ts";

export class DeadMessages implements Inference {
  readonly #tables: Tables;
  readonly #probe: Probe;
  readonly #dead = new GreatestFixpoint((local, envelope) => this.#dependencies(local, envelope));
  /** For each node and local state, the local states that memoised steps lead to. */
  readonly #successors: readonly Set<number>[][];
  #stepsRead = 0;

  constructor(tables: Tables, probe: Probe) {
    this.#tables = tables;
    this.#probe = probe;
    this.#successors = tables.cells.map(() => []);
  }

  holds(local: number, envelope: number): boolean {
    const { steps } = this.#tables;
    for (; this.#stepsRead < steps.size; this.#stepsRead++) {
      const step = this.#stepsRead;
      const successors = (this.#successors[steps.node(step)]![steps.before(step)] ??= new Set());
      successors.add(steps.after(step));
    }
    return this.#dead.has(local, envelope);
  }

  refresh(): void {
    this.#dead.invalidate();
  }

  #dependencies(local: number, envelope: number): readonly Delivery[] | null {
    const { instance, envelopes, steps } = this.#tables;
    const node = instance.nodes[envelopes.receiver(envelope)]!;
    if (!this.#hasNoEffect(node.index, local, envelope)) return null;
    const lost = node.faults.powerLoss < 0 ? local : attempt(() => steps.afterLoss(node, local));
    if (lost instanceof InvalidModel) return null;
    const next = [lost, ...(this.#successors[node.index]![local] ?? [])];
    const images = imagesIn(this.#tables, [local, envelope]);
    return [...next.map((one): Delivery => [one, envelope]), ...images];
  }

  #hasNoEffect(node: number, local: number, envelope: number): boolean {
    const probe = this.#probe;
    const { steps } = probe.tables;
    const before = probe.local(node, local);
    const step = probe.step(node, before, messageEvent(probe.envelope(envelope)));
    if (step === FAILS) return false;
    // A declined message blocks a queue.
    if (step === NONE) return this.#tables.envelopes.kind(envelope) !== "queue";
    return (
      steps.after(step) === before &&
      steps.sends(step).length === 0 &&
      probe.recordsSame(step, NONE)
    );
  }
}
