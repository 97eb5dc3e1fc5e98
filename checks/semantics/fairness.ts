/**
 * The definition of a fair run, shared by the liveness checker and trace replay.
 *
 * Actions are grouped into fairness classes. For a class C, let Required(C) be its actions that the
 * scenario assumes to be fair. A run is fair if, for every class, in TLA+ notation:
 *
 *     <>[] ENABLED <<Required(C)>>_state  =>  []<> <<C>>_<<state, traitors>>
 *
 * This is weak fairness, WF(C), if all actions of C are required and there are no traitors. Loss,
 * `unfair` and traitors shrink only the left side, so they cannot remove a fair run.
 */
import { PairMap } from "../base/memory/pair-map.ts";
import type { Instance } from "../model/instance.ts";
import type { EnvelopeTable } from "./network/envelopes.ts";
import { actionOf, isOptionalAction, type Action, type Kind } from "./actions.ts";

type Described = Pick<Action, "node" | "subject"> & { readonly kind: Kind };

/** An enabled action and its effect. */
export interface Transition {
  readonly action: Action;
  readonly changesState: boolean;
  readonly sends: readonly number[];
}

/** The weak fairness classes that a transition enables, and those it is a step of. */
export interface Classes {
  /** The fairness classes that are enabled because this transition is. */
  readonly enables: readonly string[];
  /** The fairness classes that take a step when this transition is taken. */
  readonly serves: readonly string[];
}

/**
 * One state of a cycle: the fairness classes enabled in it, and those that its outgoing step
 * belongs to.
 */
export interface Visit {
  readonly enabled: readonly string[];
  readonly served: readonly string[];
}

/**
 * Accumulates the fairness classes that a cycle starves: always enabled but never taken. The cycle
 * is fair if there are none.
 */
export class Starvation {
  /** The fairness classes starved so far; null before the first state is visited. */
  #starved: readonly string[] | null = null;

  visit({ enabled, served }: Visit): void {
    const candidates = this.#starved ?? [...new Set(enabled)];
    this.#starved = candidates.filter((name) => enabled.includes(name) && !served.includes(name));
  }

  /** Whether the states visited so far make the cycle fair. Visiting more cannot make it unfair. */
  get isFair(): boolean {
    return this.#starved?.length === 0;
  }
}

export class Fairness {
  readonly #instance: Instance;
  readonly #envelopes: EnvelopeTable;
  readonly #unfair: ReadonlySet<string>;
  /** Memo of `classesOf`: (node + 1, encoded action) -> index into `#classes`. */
  readonly #classNumbers = new PairMap();
  readonly #classes: (readonly string[])[] = [];

  constructor(instance: Instance, envelopes: EnvelopeTable) {
    this.#instance = instance;
    this.#envelopes = envelopes;
    this.#unfair = new Set(instance.scenario.unfair);
  }

  /**
   * Whether weak fairness applies to an action: it is not a fault, a lie, a lossy delivery, or
   * listed as `unfair`.
   */
  isRequired(action: Action): boolean {
    return !isOptionalAction(action, this.#envelopes.isLossy) && !this.isListedUnfair(action);
  }

  /** Whether the scenario lists an action as unfair. */
  isListedUnfair(action: Described): boolean {
    return this.#unfair.size > 0 && this.#unfair.has(this.#nameOf(action));
  }

  /**
   * Returns the fairness classes that a transition enables and takes. A message to or from a
   * traitor counts as a step even if it stutters, since traitors have no modelled state.
   */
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
   * Returns the sets of actions under weak fairness that an action belongs to: its own, and that of
   * all steps of its node. Each message and each timer value has a separate set. All values of a
   * request share one, as do those of a multi-node step with the same participants: the choice of
   * value is not subject to fairness.
   */
  classesOf(action: Action): readonly string[] {
    const { kind, node, subject } = action;
    const fresh = this.#classes.length;
    const number = this.#classNumbers.intern(node + 1, actionOf(kind, subject), fresh);
    return (this.#classes[number] ??= this.#classesFor(action));
  }

  #classesFor({ kind, node, subject }: Action): readonly string[] {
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
   * Returns the index of the counter that limits this action, if exhausting it would truncate a run
   * artificially; otherwise -1. Exhausting the limit of a request or of an unfair action ends a run
   * legitimately.
   */
  limitOf(action: Action): number {
    const { kind, node, subject } = action;
    const { nodes, joint } = this.#instance;
    if ((kind !== "timer" && kind !== "joint") || !this.isRequired(action)) return -1;
    return (kind === "joint" ? joint : nodes[node]!.inputs)[subject]!.budget;
  }

  /**
   * Whether a message can be sent and lost repeatedly without changing the state. A fair run can
   * repeat a step that sends only such messages, so bounding that step hides no behaviour.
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
