/**
 * The mutable run on which a guided or unguided simulation takes its steps. The caller starts it at a stored
 * position with `resume`, computes a successor with `tryAction`, and moves there with `advance`.
 *
 * Each new state is checked against every property except `alwaysPossible`. A liveness property is
 * violated if its goal is pending while the run can stutter forever, or has completed a fair cycle.
 */
import { ListInterner } from "../../../base/memory/list-interner.ts";
import { InFlightLimits } from "../../../engine/evaluation/state-constraint.ts";
import { PropertyChecker } from "../../../engine/evaluation/property-checker.ts";
import { vectorSeesLostMessages } from "../../../engine/evaluation/lost-messages.ts";
import { LimitBlockedActions } from "../../../engine/liveness/limit-blocked.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import { FAULT, UNFAIR } from "../../../engine/store/entries.ts";
import { isLiveness, KINDS } from "../../../model/kinds.ts";
import {
  isWitness,
  propertyScope,
  type CheckedProperty,
} from "../../../model/properties/checked-property.ts";
import { letterOf, propertyPredicatesOf } from "../../../model/temporal/property.ts";
import { FormulaMonitor } from "../formula-monitor.ts";
import { triggerPredicateOf } from "../liveness.ts";
import { copyInto, ListStepper, type StateVector } from "../../../engine/states/list-stepper.ts";
import { FairCycles } from "./fair-cycles.ts";
import { Observations, type PredicateReader } from "./observations.ts";

/**
 * A snapshot of a run, from which it can be resumed: its state and the status of its properties.
 */
export interface RunPosition {
  readonly state: readonly number[];
  /** The number of steps from the initial state. */
  readonly length: number;
  /**
   * For each liveness property, whether it has been triggered and still awaits its goal. Null for a
   * run that has not started.
   */
  readonly pending: readonly boolean[] | null;
  /** The monitor of each temporal formula. Null for a run that has not started. */
  readonly monitors: readonly FormulaMonitor[] | null;
}

export interface ViolationAt {
  readonly property: CheckedProperty;
  /**
   * For a liveness violation, the number of steps before the lasso's cycle. It equals the length of
   * the run if the run stutters in its last state.
   */
  readonly loop?: number;
}

interface WatchedProperty {
  readonly property: CheckedProperty;
  readonly holds: PredicateReader;
}

/** A liveness property of the form "after the trigger, the goal eventually holds". */
interface Obligation extends WatchedProperty {
  readonly isTriggered: PredicateReader;
  /**
   * The earliest step at which a violating cycle may begin: the step at which the goal became
   * pending, or at which the run was resumed.
   */
  since: number;
}

interface WatchedFormula {
  readonly property: CheckedProperty;
  readonly initial: FormulaMonitor;
  readonly tests: readonly PredicateReader[];
}

export class GuidedRun implements RunPosition {
  state: StateVector = [];
  length = 0;
  pending: readonly boolean[] = [];
  monitors: readonly FormulaMonitor[] = [];
  violation: ViolationAt | null = null;
  isOutside = false;
  /** Whether only faults and traitors can change the state. */
  isQuiescent = false;
  /** The id of the current state. States are numbered in the order of their first visits. */
  id = 0;
  /** Whether this is the first visit to the current state since `forgetStates`. */
  isNew = false;
  /** The number of distinct states visited since `forgetStates`. */
  states = 0;
  /** The enabled actions of the current state; empty if it is outside the scenario's bounds. */
  readonly actions: ListStepper;
  readonly observations: Observations;
  readonly witnesses: readonly WatchedProperty[];
  readonly obligations: readonly Obligation[];
  readonly formulas: readonly WatchedFormula[];
  readonly #tables: Tables;
  readonly #invariants: readonly WatchedProperty[];
  readonly #initialStateCheckers: readonly PropertyChecker[];
  readonly #finalStateCheckers: readonly PropertyChecker[];
  readonly #isWithin: PredicateReader;
  readonly #caps: InFlightLimits | null;
  readonly #limited: LimitBlockedActions;
  readonly #cycles: FairCycles;
  #visited = new ListInterner();
  #next: StateVector = [];
  #triedAction = -1;
  /** The number of steps that the run had at the last call of `resume`. */
  #resumedAt = 0;

  constructor(tables: Tables, properties: readonly CheckedProperty[]) {
    const { within, caps } = tables.instance.scenario;
    const deciding = properties.filter((property) => property.decides && !isWitness(property));
    const inScopes = (...scopes: readonly string[]) =>
      deciding.filter((property) => scopes.includes(propertyScope(property)));

    this.#tables = tables;
    this.actions = new ListStepper(tables);
    this.observations = new Observations(tables);
    this.#isWithin = within ? this.observations.register("within", within) : () => true;
    this.#caps = caps === undefined ? null : new InFlightLimits(tables, caps);

    this.witnesses = properties
      .filter(isWitness)
      .map((property) => ({ property, holds: this.registerProperty(property) }));
    this.#invariants = inScopes("state", "step").map((property) => {
      const holds = this.registerProperty(property);
      // A `sometimes` property is among the invariants if the scenario declares its goal
      // unreachable. The invariant is then "the goal is false".
      const isAvoided = KINDS[property.definition.kind].isWitness;
      return { property, holds: isAvoided ? () => this.isOutside || !holds() : holds };
    });
    this.#initialStateCheckers = deciding.flatMap((property) =>
      property.refinement ? [new PropertyChecker(tables, property)] : [],
    );
    this.#finalStateCheckers = inScopes("final", "deadlock").map(
      (property) => new PropertyChecker(tables, property),
    );

    this.obligations = deciding
      .filter(({ definition }) => isLiveness(definition.kind) && definition.kind !== "temporal")
      .map((property) => ({
        property,
        holds: this.registerProperty(property),
        isTriggered: this.registerTrigger(property),
        since: 0,
      }));
    this.formulas = deciding.flatMap((property) => {
      const { definition } = property;
      if (definition.kind !== "temporal") return [];
      const { observation } = definition;
      const tests = propertyPredicatesOf(property).map(({ name, holds }) =>
        this.observations.register(name, { observation, holds }),
      );
      return [{ property, initial: FormulaMonitor.of(definition), tests }];
    });
    this.#limited = new LimitBlockedActions(tables, true);
    this.#cycles = new FairCycles(tables, this.#limited);
  }

  forgetStates(): void {
    this.#visited = new ListInterner();
    this.states = 0;
    this.#cycles.forgetStates();
  }

  resume({ state, length, pending, monitors }: RunPosition): void {
    copyInto(this.state, state);
    this.length = length;
    this.pending = pending ?? this.obligations.map(() => false);
    this.monitors = monitors ?? this.formulas.map(({ initial }) => initial);
    this.#resumedAt = length;
    for (const obligation of this.obligations) obligation.since = length;

    this.#cycles.begin(length);
    this.observations.moveTo(this.state, false);
    this.#enterState();
  }

  /**
   * Computes the successor of an enabled action without moving there, and returns whether the
   * action is a step. It is if it changes the state. For liveness, so is any outcome of a choice,
   * since a fair run may take it forever.
   */
  tryAction(number: number): boolean {
    this.#triedAction = number;
    if (this.actions.apply(number, this.#next)) return true;
    const checksLiveness = this.obligations.length + this.formulas.length > 0;
    return (
      checksLiveness &&
      this.#tables.steps.hasChoices &&
      this.actions.action(number).choice !== undefined
    );
  }

  /** Whether a predicate holds in the successor state that `tryAction` last computed. */
  wouldHold(holds: PredicateReader): boolean {
    this.observations.moveTo(this.#next, false);
    const result = holds();
    this.observations.moveTo(this.state, false);
    return result;
  }

  /**
   * Adds the state that `tryAction` last computed to the visited set, and returns whether the state
   * is new. If it is new, the caller must move there with `advance`. A state is recognised as new
   * by comparing its id with the count `states`, which is updated only when a state is entered.
   */
  readonly markSuccessorVisited = (): boolean => this.#visited.intern(this.#next) === this.states;

  hasVisited(state: readonly number[]): boolean {
    return this.#visited.has(state);
  }

  /** Moves to the successor that `tryAction` last computed, and checks the properties there. */
  advance(): void {
    const { state } = this;
    this.state = this.#next;
    this.#next = state;
    this.length++;
    this.observations.moveTo(this.state, true);
    this.#enterState();
  }

  /**
   * Whether a state is outside the scenario's bounds (`within` or `caps`).
   * @param state must be the state last passed to `observations.moveTo`.
   */
  exceedsBounds(state: readonly number[]): boolean {
    return !this.#isWithin() || this.#caps?.holds((node) => state[node]!) === false;
  }

  /** Checks the properties in the state that the run has just entered, and lists its actions. */
  #enterState(): void {
    this.id = this.#visited.intern(this.state);
    this.isNew = this.id === this.states;
    if (this.isNew) this.states++;
    this.isOutside = this.exceedsBounds(this.state);
    this.isQuiescent = false;

    this.violation = null;
    for (const { property, holds } of this.#invariants)
      if (!holds()) this.violation ??= { property };
    if (this.length === 0)
      for (const checker of this.#initialStateCheckers)
        if (checker.isViolatedAtStart(this.state))
          this.violation ??= { property: checker.property };
    for (let at = 0; at < this.formulas.length; at++) this.#advanceMonitor(at);

    // A state outside the bounds or with a violation is not expanded, since rules may throw there.
    if (this.isOutside || this.violation !== null) return this.actions.clear();
    const { pool } = this.#tables.lists;
    if (pool.top > pool.softLimit) pool.growOrEvict(0);
    this.actions.list(this.state);

    this.isQuiescent = this.actions.firstWithout(FAULT) < 0;
    if (this.isQuiescent) this.#checkFinalState();
    if (this.obligations.length + this.formulas.length > 0) this.#checkLiveness();
  }

  #advanceMonitor(at: number): void {
    const { property, tests } = this.formulas[at]!;
    const monitor = this.monitors[at]!.after(letterOf(tests.map((test) => test())), this.length);
    if (monitor !== this.monitors[at]) this.monitors = this.monitors.with(at, monitor);
    if (monitor.isViolated) this.violation ??= { property };
  }

  #checkFinalState(): void {
    const failed = this.#finalStateCheckers.find((checker) =>
      checker.isSettledByState(this.state, false, () => true),
    );
    if (failed !== undefined) this.violation = { property: failed.property };
  }

  #checkLiveness(): void {
    this.#cycles.visit(this.id, this.state, this.#triedAction);
    for (let at = 0; at < this.obligations.length; at++) {
      const obligation = this.obligations[at]!;
      const isPending = !obligation.holds() && (this.pending[at]! || obligation.isTriggered());
      if (isPending !== this.pending[at]) {
        this.pending = this.pending.with(at, isPending);
        // The goal has just become pending, or has just been met. A cycle violates most liveness
        // properties only if the goal is false all along, so it cannot begin before the current
        // step. For `eventuallyAlways`, one state with a false goal is enough, so earlier steps may
        // be part of the cycle.
        if (obligation.property.definition.kind !== "eventuallyAlways")
          obligation.since = this.length;
      }
      if (!isPending || this.violation !== null) continue;
      const loop = this.mayStutter() ? this.length : this.#cycles.loopFrom(obligation.since);
      if (loop >= 0) this.#recordLasso(obligation.property, loop);
    }

    for (let at = 0; at < this.formulas.length; at++)
      for (const { first, end } of this.monitors[at]!.violatingLoops) {
        const stutters = end === Infinity && this.mayStutter();
        const loop = stutters
          ? this.length
          : this.#cycles.loopFrom(Math.max(first, this.#resumedAt));
        if (loop >= 0 && loop < end) this.#recordLasso(this.formulas[at]!.property, loop);
      }
  }

  /**
   * Records a liveness violation whose cycle begins at step `loop`, unless it may be a false alarm.
   * A `lossy` network models a lost message by leaving it in the inbox forever. A property that
   * reads `inboxEmpty` may fail for that reason alone.
   */
  #recordLasso(property: CheckedProperty, loop: number): void {
    const cycle = this.#cycles.statesFrom(loop);
    if (!cycle.some((state) => vectorSeesLostMessages(this.#tables, state, property)))
      this.violation ??= { property, loop };
  }

  /**
   * Whether this run has really tested a liveness property. A finite run usually has not, since the
   * goal might still come later. The run counts if it has met the goal of an `eventually`, or if
   * repeating visited states extends it to an infinite fair run.
   */
  decides({ property, holds }: WatchedProperty): boolean {
    const isMet = property.definition.kind === "eventually" && holds();
    return isMet || this.mayRepeat;
  }

  /** Whether a fair run may go on forever without entering a new state. */
  get mayRepeat(): boolean {
    return this.#cycles.hasClosed || this.mayStutter();
  }

  /**
   * Whether a fair run may stay in the current state forever. False if some action is disabled only
   * because it has used up its limit in the scenario.
   */
  mayStutter(): boolean {
    return (
      this.actions.firstWithout(FAULT | UNFAIR) < 0 &&
      this.#limited.actions(this.state).length === 0
    );
  }

  /**
   * Registers the premise P of a liveness property "after P, eventually Q", and returns a function
   * that evaluates P in the current state. For `eventually`, P is true only in the initial state.
   * For other properties without a premise, P is always true.
   */
  registerTrigger(property: CheckedProperty): PredicateReader {
    if (property.definition.kind === "eventually") return () => this.length === 0;
    const trigger = triggerPredicateOf(property);
    return trigger ? this.observations.register(`property ${property.name}`, trigger) : () => true;
  }

  /**
   * Registers a property's predicate, and returns a function that reads its truth value in the
   * current state. Call this before the first `resume`.
   */
  registerProperty(property: CheckedProperty): PredicateReader {
    const { name, definition } = property;
    return this.observations.register(
      `property ${name}`,
      definition,
      propertyScope(property) === "step",
    );
  }
}
