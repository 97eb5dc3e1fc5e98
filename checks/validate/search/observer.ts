/**
 * Computes what an invariant observes of a global state, incrementally. A step changes few nodes,
 * so only their observed values are computed again.
 */
import { equal, type Observation } from "../../../models/language/protocol.ts";
import type { DefectLocation } from "../../base/errors.ts";
import { callModel } from "../../model/apply.ts";
import type { Instance, Node } from "../../model/instance.ts";
import type { ObserveFunction } from "../../model/observed.ts";
import { guardedContext } from "../../model/misspelt-reads.ts";
import { isNetworkTimely } from "../../model/standings.ts";
import { isStabilising } from "../../model/faults/budgets.ts";

/** The part of a global state that invariants read. */
export interface Observable {
  readonly nodes: readonly {
    readonly state: object;
    readonly isUp: boolean;
    /**
     * Set if an unknown time has passed since the node had this state. The countdowns (remaining
     * times) in the state may then be higher than they really are.
     */
    readonly isStale?: true;
  }[];
  readonly history: object;
}

/**
 * A cache entry: the value that invariants see of one node's state, or of the history variable. The
 * model's observation function computes the value.
 */
interface ObservedValue {
  readonly name: string;
  readonly node: number | null;
  /** The node's position among the nodes of its role. */
  readonly at: number;
  readonly observe: ObserveFunction;
  readonly place: DefectLocation;
  /**
   * The context for the observation function: at index 0 if the node is down, at index 1 if it is
   * up.
   */
  readonly contexts: readonly object[];
  /** The state from which `value` was computed; null before the first observation. */
  state: object | null;
  isUp: boolean;
  value: unknown;
}

/**
 * Computes `seen`, the argument of an invariant's predicate. It remains the same object until an
 * observed value changes, so `seen === before` means that the last step changed nothing.
 */
export class IncrementalObserver {
  seen: Readonly<Record<string, unknown>>;
  before: object = {};
  /**
   * Whether the model's observation function has tested if a node's inbox is empty (`inboxEmpty`).
   * Invariants that use this function are then not checked, since a log does not show whether a
   * message is lost or still in flight.
   */
  readsInbox = false;
  /**
   * Whether it has read `timely` under partial synchrony. Those invariants are not checked either,
   * since a log does not show when the network stabilised.
   */
  readsTimely = false;
  readonly #parts: readonly ObservedValue[];

  constructor(instance: Instance, observation: Observation) {
    const { nodes, setting, scenario } = instance;
    const functions = Object.entries(observation).filter(([, observe]) => observe !== undefined);
    const inboxEmpty = {
      get: () => {
        this.readsInbox = true;
        return true;
      },
      enumerable: true,
    };
    const timely = {
      get: () => {
        this.readsTimely = isStabilising(scenario);
        return isNetworkTimely(instance);
      },
      enumerable: true,
    };
    const contextsOf = ({ context }: Node) =>
      [false, true].map((up) =>
        guardedContext(Object.defineProperties({ ...context, up }, { inboxEmpty, timely })),
      );

    const nodesOf = (name: string) => nodes.filter(({ role }) => role === name);
    this.seen = Object.fromEntries(
      functions.map(([name]) => [name, nodesOf(name).map(() => null)]),
    );
    this.#parts = (functions as [string, ObserveFunction][]).flatMap(([name, observe]) =>
      (name === "history" ? [null] : nodesOf(name)).map((node, at): ObservedValue => ({
        name,
        node: node?.index ?? null,
        at,
        observe,
        place: { rule: `observation of ${name}` },
        contexts: node === null ? [setting, setting] : contextsOf(node),
        state: null,
        isUp: true,
        value: null,
      })),
    );
  }

  observe({ nodes, history }: Observable): void {
    this.before = this.seen;
    for (const part of this.#parts) {
      const node = part.node === null ? null : nodes[part.node]!;
      const state = node?.state ?? history;
      const isUp = node?.isUp ?? true;
      if (state !== part.state || isUp !== part.isUp) this.#update(part, state, isUp);
    }
  }

  #update(part: ObservedValue, state: object, isUp: boolean): void {
    const { name, observe, contexts, place } = part;
    const value = callModel(() => observe(state, contexts[+isUp]!), place);
    const isSame = part.state !== null && equal(value, part.value);
    part.state = state;
    part.isUp = isUp;
    part.value = value;
    if (isSame) return;

    const seen: Record<string, unknown> = { ...this.seen };
    seen[name] = part.node === null ? value : (seen[name] as unknown[]).with(part.at, value);
    this.seen = seen;
  }
}
