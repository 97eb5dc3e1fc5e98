/**
 * Checks the model's invariants after each step of the run that explains a log, and updates the
 * history variable that they may read. An invariant is evaluated again only if a value that it
 * observes has changed.
 */
import { equal, type Observation } from "../../../models/language/protocol.ts";
import { cached } from "../../base/collections.ts";
import { UsageError } from "../../base/errors.ts";
import { callModel } from "../../model/apply.ts";
import { initialOutcomes } from "../../model/initial.ts";
import type { Instance, Node } from "../../model/instance.ts";
import type { NamedProperty } from "../../model/instance/for-each.ts";
import { evaluateOnce } from "../../model/observed.ts";
import {
  prepareProperty,
  type PreparedProperty,
  selectedProperties,
} from "../../model/properties/checked-property.ts";
import { recorderOf, recordJointStep } from "../../model/recorders.ts";
import { runDown } from "../../model/schema/countdowns.ts";
import type { InvariantReport } from "../../results/validate-report.ts";
import { observationKeyOf } from "../../semantics/time/clock.ts";
import type { LogSetup } from "../lines/setup.ts";
import type { TakenStep } from "./steps.ts";
import { type Observable, IncrementalObserver } from "./observer.ts";

/**
 * What led to a state: a node's start, the passing of time, or a step. `alwaysStep` is checked only
 * for a step, since a start has no previous state and time jumps over intermediate instants.
 */
type StateChange = "start" | "time" | "step";

const isInvariant = (kind: string): boolean => ["always", "alwaysStep", "refines"].includes(kind);

export class LogInvariants {
  /**
   * The names of the invariants that cannot be checked without a common clock of the nodes. In a
   * model with time, an order of steps that respects the messages need not be the real order: a
   * lease may seem to be granted again before its previous holder has logged the expiry.
   */
  readonly #needCommonClock = new Set<string>();
  readonly #instance: Instance;
  readonly #selected: readonly NamedProperty[];
  readonly #checked: readonly (PreparedProperty & { readonly observer: IncrementalObserver })[];
  readonly #observers: readonly IncrementalObserver[];
  readonly #readsHistory: boolean;

  /**
   * @param chosen the names of the invariants to check; by default all.
   * @throws UsageError if a chosen property is unknown, or is not an invariant.
   */
  constructor(setup: LogSetup, chosen: readonly string[] | undefined) {
    const { instance } = setup;
    this.#selected = selectedProperties(instance, chosen);
    for (const { name, definition } of chosen === undefined ? [] : this.#selected)
      if (!isInvariant(definition.kind))
        throw new UsageError(
          `property "${name}": only always, alwaysStep and refines are checked on a log`,
        );

    this.#instance = instance;
    const observerOf = cached(
      (observation: Observation) => new IncrementalObserver(instance, observation),
    );
    const invariants = this.#selected.filter(({ definition }) => isInvariant(definition.kind));
    this.#checked = invariants.map((invariant) => {
      const prepared = prepareProperty(instance, invariant, true);
      return { ...prepared, observer: observerOf(prepared.definition.observation) };
    });

    for (const { name, definition } of setup.time === null ? [] : invariants) {
      const nodes = nodesSeenBy(instance, definition.observation);
      const isOrdered =
        setup.isOrdered && nodes.every(({ index }) => setup.unlogged[index]!.length === 0);
      if (nodes.length > 1 && !isOrdered) this.#needCommonClock.add(name);
    }

    this.#observers = [...new Set(this.#checked.map(({ observer }) => observer))];
    this.#readsHistory = this.#checked.some(
      (invariant) => invariant.definition.observation.history !== undefined,
    );
  }

  /** Whether some invariant is about several nodes, and so depends on how they interleave. */
  get spanNodes(): boolean {
    return this.#checked.some(
      ({ definition }) => nodesSeenBy(this.#instance, definition.observation).length > 1,
    );
  }

  /** Returns the value of the history variable after a step. */
  record(history: object, node: Node, taken: TakenStep): object {
    const { handler, isEnabled, event, before, after, joint, choice: outcome } = taken;
    if (!this.#readsHistory || handler === null || !isEnabled) return history;
    const { kind, tag, name } = handler;
    if (joint !== undefined)
      return callModel(() => recordJointStep(this.#instance, history, joint), {
        rule: `history.${name}`,
      });

    const recorder = recorderOf(this.#instance.model, node.role, tag);
    if (recorder === undefined || kind === "crash" || kind === "start") return history;
    // The context's fields are copied by name, because `...node.context` would take longer than
    // most updates of the history variable do.
    const { nodes, everyone, quorum, parameters, self, peers } = node.context;
    const step = { nodes, everyone, quorum, parameters, self, peers, before, after, tag, outcome };
    return callModel(() => recorder(history, event, step), { rule: `history.${name}` });
  }

  /** Makes a state the current state without checking it, as when the search backtracks. */
  skipTo(state: Observable): void {
    for (const observer of this.#observers) observer.observe(state);
  }

  /** Moves to the next state, and returns the first invariant that it violates, or null. */
  check(state: Observable, change: StateChange): string | null {
    const isInitial = change === "start";
    this.skipTo(state);
    for (const { name, definition: property, observer } of this.#checked) {
      const { seen, before, readsInbox, readsTimely } = observer;
      if (readsInbox || readsTimely || (seen === before && !isInitial)) continue;
      const { kind } = property;
      if ((change === "time" && kind !== "always") || this.#needCommonClock.has(name)) continue;
      if (isInitial && kind !== "always" && (kind === "alwaysStep" || !this.#isInitialState(state)))
        continue;

      const args = kind === "always" || isInitial ? [seen] : [before, seen];
      if (evaluateOnce((...values) => property.holds(...values), args, `property ${name}`))
        continue;
      if (isInitial || !this.#isOutdated(property.observation, state)) return name;
      this.#needCommonClock.add(name);
    }
    return null;
  }

  /**
   * Whether a value that an invariant reads may be out of date, because it depends on a node's
   * countdowns, and the log does not say how much time has passed for that node. A violation is
   * then not certain.
   */
  #isOutdated(observation: Observation, { nodes }: Observable): boolean {
    return this.#instance.nodes.some((node) => {
      const { state, isStale } = nodes[node.index]!;
      const observe = observation[node.role];
      if (isStale !== true || observe === undefined) return false;
      const later = runDown(node.shape, state, Infinity);
      const keyOf = (of: object): string => observationKeyOf(this.#instance, [observe], node, of);
      return keyOf(state) !== keyOf(later);
    });
  }

  /**
   * Whether a state is an initial state of the model. A log's first state need not be, since the
   * log may start in the middle of a run.
   */
  #isInitialState({ nodes, history }: Observable): boolean {
    const { model } = this.#instance;
    return (
      (!this.#readsHistory || equal(history, model.history?.initial)) &&
      initialOutcomes(this.#instance).every((outcomes, node) =>
        outcomes.some(({ state }) => equal(state, nodes[node]!.state)),
      )
    );
  }

  /**
   * Returns the status of each selected property.
   * @param isComplete whether the run has explained the whole log without a violation.
   */
  report(violated: string | null, isComplete: boolean): readonly InvariantReport[] {
    return this.#selected.map(({ name, definition: { kind } }) => {
      const isChecked = this.#checked.some(
        (invariant) =>
          invariant.name === name &&
          !invariant.observer.readsInbox &&
          invariant.refinement?.hasMoved !== false,
      );
      if (this.#needCommonClock.has(name) && name !== violated)
        return { name, kind, status: "not-judged", needsCommonClock: true };
      const readsTimely = this.#checked.some(
        (invariant) => invariant.name === name && invariant.observer.readsTimely,
      );
      if (readsTimely && name !== violated)
        return { name, kind, status: "not-judged", readsTimely };
      const status = isChecked && isComplete ? "holds" : "not-judged";
      return { name, kind, status: name === violated ? "violated" : status };
    });
  }
}

/**
 * Lists the nodes that can influence what a property reads (its `observation`). These are the nodes
 * of the roles that it reads and, if it reads the history variable, of the roles that update that
 * variable.
 */
const nodesSeenBy = ({ nodes, model }: Instance, observation: Observation): readonly Node[] =>
  nodes.filter(
    ({ role }) =>
      observation[role] !== undefined ||
      (observation.history !== undefined && model.history?.record[role] !== undefined),
  );
