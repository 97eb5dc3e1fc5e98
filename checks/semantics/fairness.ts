/**
 * The definition of a fair run, from which the liveness checker and the replay are derived.
 *
 * Actions are grouped into fairness classes. For a class C, let Required(C) be its actions that the
 * scenario counts on. A run is fair if, for every class, in the terms of TLA+:
 *
 *     <>[] ENABLED <<Required(C)>>_state  =>  []<> <<C>>_<<state, traitors>>
 *
 * This is WF(C) if all actions of C are required and there are no traitors. Loss, `unfair` and
 * traitors shrink the left side and never the right one, so they cannot remove a fair run.
 */
import type { Instance } from "../model/instance.ts";
import type { EnvelopeTable } from "./network/envelopes.ts";
import { isLeftToChance, type Action, type Kind } from "./actions.ts";

type Described = Pick<Action, "node" | "subject"> & { readonly kind: Kind };

/** An enabled action and its effect. */
export interface Transition {
  readonly action: Action;
  readonly changesState: boolean;
  readonly sends: readonly number[];
}

/** The part that a transition has in the two sides of the definition, as names of classes. */
export interface Classes {
  /** The classes that it enables: the left side. */
  readonly enables: readonly string[];
  /** The classes of which it is a step: the right side. */
  readonly serves: readonly string[];
}

/** A state of a cycle: the classes that are enabled in it, and those served on leaving it. */
export interface Visit {
  readonly enabled: readonly string[];
  readonly served: readonly string[];
}

/** Folds the states of a cycle into the classes that it starves. It is fair if there are none. */
export class Starvation {
  /** Null before the first visit. */
  #starved: readonly string[] | null = null;

  visit({ enabled, served }: Visit): void {
    const candidates = this.#starved ?? [...new Set(enabled)];
    this.#starved = candidates.filter((name) => enabled.includes(name) && !served.includes(name));
  }

  /** Whether the states visited so far make the cycle fair. More of them cannot change that. */
  get isFair(): boolean {
    return this.#starved?.length === 0;
  }
}

export class Fairness {
  readonly #instance: Instance;
  readonly #envelopes: EnvelopeTable;
  readonly #unfair: ReadonlySet<string>;

  constructor(instance: Instance, envelopes: EnvelopeTable) {
    this.#instance = instance;
    this.#envelopes = envelopes;
    this.#unfair = new Set(instance.scenario.unfair);
  }

  /** Whether the scenario counts on an action: it is no fault, no lie, not lossy and not unfair. */
  isRequired(action: Action): boolean {
    return !isLeftToChance(action, this.#envelopes.isLossy) && !this.isCalledUnfair(action);
  }

  /** Whether the scenario lists an action as unfair. */
  isCalledUnfair(action: Described): boolean {
    return this.#unfair.size > 0 && this.#unfair.has(this.#nameOf(action));
  }

  /** An exchange with a traitor is a step although it stutters: traitors have no modelled state. */
  classify({ action, changesState, sends }: Transition, traitors: readonly number[]): Classes {
    const classes = this.classesOf(action);
    const isStep =
      changesState ||
      action.said !== undefined ||
      sends.some((envelope) => traitors.includes(this.#envelopes.receiver(envelope)));
    return {
      enables: changesState && this.isRequired(action) ? classes : [],
      serves: isStep ? classes : [],
    };
  }

  /**
   * The classes of an action: its own, and that of all steps of its node. Each message and each
   * value of a timer has a class. The values of a request share one, as do those of a joint step
   * with the same partners: which value is chosen is not subject to fairness.
   */
  classesOf({ kind, node, subject }: Action): readonly string[] {
    const { nodes, joint } = this.#instance;
    const ofNode = `node ${node}`;
    switch (kind) {
      case "deliver":
      case "discard":
        return [`message ${subject}`, ofNode];
      case "timer":
      case "suspect":
        return [`timer ${node} ${subject}`, ofNode];
      case "request":
        return [`request ${node} ${nodes[node]!.inputs[subject]!.tag}`, ofNode];
      case "joint":
        return [`joint ${joint[subject]!.tag} ${joint[subject]!.nodes.join()}`, ofNode];
      case "restart":
        return [ofNode];
      case "heal":
        return [kind];
      case "drop":
      case "duplicate":
      case "crash":
      case "power-loss":
      case "partition":
      case "one-way":
      case "turn":
        return [];
    }
  }

  /**
   * The limit of an action if using it up leaves open how a run goes on; otherwise -1. A used-up
   * limit of a request or of an unfair action ends a run legitimately.
   */
  limitOf(action: Action): number {
    const { kind, node, subject } = action;
    const { nodes, joint } = this.#instance;
    if ((kind !== "timer" && kind !== "joint") || !this.isRequired(action)) return -1;
    return (kind === "joint" ? joint : nodes[node]!.inputs)[subject]!.budget;
  }

  /**
   * Whether a message can be sent and lost again and again without a trace in the state. A fair run
   * can repeat a step that only sends such messages, so a limit of that step hides nothing.
   */
  isRepeatable = (envelope: number): boolean => {
    const { nodes, budgets } = this.#instance;
    const { receiver, tag } = this.#envelopes;
    const { network, drop } = nodes[receiver(envelope)]!.receives[tag(envelope)]!;
    return (network === "set" || network === "latest") && budgets.pools[drop]?.amount === Infinity;
  };

  #nameOf({ kind, node, subject }: Described): string {
    const { nodes, joint } = this.#instance;
    if (kind === "joint") return joint[subject]!.tag;
    if (kind === "timer" || kind === "request") return nodes[node]!.inputs[subject]!.tag;
    const isMessage = kind === "deliver" || kind === "discard";
    return isMessage ? nodes[node]!.receives[this.#envelopes.tag(subject)]!.tag : kind;
  }
}
