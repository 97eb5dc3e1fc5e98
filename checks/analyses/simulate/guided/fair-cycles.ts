/**
 * Detects when a random run returns to an earlier state by a fair cycle, so that it could repeat
 * that cycle forever.
 *
 * Fairness applies to classes of actions, such as the steps of one node or the deliveries of one
 * message. A cycle is unfair if it never takes a class that is enabled in all its states (weak
 * fairness) or, for a strongly fair class, in any of its states. The classes are computed only once
 * a state repeats, which in most models never happens.
 */
import type { LimitBlockedActions } from "../../../engine/liveness/limit-blocked.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import { isStrong } from "../../../semantics/fairness.ts";
import { copyInto, ListStepper, type StateVector } from "../../../engine/states/list-stepper.ts";

/**
 * The fairness classes of the actions in one state. A class is a set of actions that a fair run
 * must not starve, such as the steps of one node.
 */
interface Classes {
  /** The fairness classes that have an enabled action which changes the state. */
  readonly enabled: readonly string[];
  /**
   * For each enabled action, the names of the fairness classes that it belongs to. A class is a set
   * of actions that a fair run must not starve, such as the steps of one node.
   */
  readonly served: readonly (readonly string[])[];
}

/** The maximum number of states whose fairness classes are memoised. */
const MAX_KNOWN = 2 ** 14;

export class FairCycles {
  readonly #tables: Tables;
  readonly #limited: LimitBlockedActions;
  readonly #actions: ListStepper;
  readonly #known = new Map<number, Classes>();
  /** The number of steps that the run had already taken when recording began. */
  #first = 0;
  /** The ids of the run's states, in the order of their visits. */
  readonly #ids: number[] = [];
  readonly #states: StateVector[] = [];
  /** For each recorded state, the index of the action that led to it. */
  readonly #numbers: number[] = [];
  /**
   * How many of the run's recorded states are reflected in `#starvedSince`, `#lastEnabled` and
   * `#lastTaken`. These maps are brought up to date only when a state repeats.
   */
  #accounted = 0;
  /**
   * For each enabled fairness class, the index of the recorded state since which it has been
   * continuously enabled without being taken.
   */
  #starvedSince = new Map<string, number>();
  /**
   * For each set of actions under strong fairness, the index of the run's latest state in which one
   * of these actions was enabled.
   */
  readonly #lastEnabled = new Map<string, number>();
  /**
   * For each set of actions under strong fairness, the index of the latest state that the run left
   * by one of these actions.
   */
  readonly #lastTaken = new Map<string, number>();

  constructor(tables: Tables, limited: LimitBlockedActions) {
    this.#tables = tables;
    this.#limited = limited;
    this.#actions = new ListStepper(tables);
  }

  /**
   * Clears the memo of fairness classes. It is keyed by state id, so call this when ids are reset.
   */
  forgetStates(): void {
    this.#known.clear();
  }

  /** Starts to record a run that already has `length` steps. */
  begin(length: number): void {
    this.#first = length;
    this.#ids.length = 0;
    this.#accounted = 0;
    this.#lastEnabled.clear();
    this.#lastTaken.clear();
  }

  /**
   * Records the next state of the run.
   * @param number the index of the action that led to the state; ignored for the first state.
   */
  visit(id: number, state: readonly number[], number: number): void {
    const at = this.#ids.push(id) - 1;
    this.#states[at] ??= [];
    copyInto(this.#states[at], state);
    this.#numbers[at] = number;
  }

  /**
   * Whether the run has returned to an earlier state by a fair cycle, regardless of any property.
   */
  get hasClosed(): boolean {
    return this.loopFrom(this.#first) >= 0;
  }

  /**
   * Tests whether the run has returned to an earlier state by a fair cycle. Returns the number of
   * steps before the cycle, or -1. If the state was visited several times, the longest cycle is
   * tested first: an action that stays enabled but untaken throughout that cycle rules out the
   * shorter cycles too.
   * @param minLength the cycle must not begin before this step.
   */
  loopFrom(minLength: number): number {
    const last = this.#ids.length - 1;
    let begin = this.#ids.indexOf(this.#ids[last]!, minLength - this.#first);
    if (begin === last) return -1;

    while (this.#accounted <= last) this.#account(this.#accounted++);
    for (; begin < last; begin = this.#ids.indexOf(this.#ids[last]!, begin + 1)) {
      for (const since of this.#starvedSince.values()) if (since <= begin) return -1;
      if (this.#isStronglyFairFrom(begin)) return this.#first + begin;
    }
    return -1;
  }

  /** The states of the run after its first `length` steps. */
  statesFrom(length: number): readonly StateVector[] {
    return this.#states.slice(length - this.#first, this.#ids.length);
  }

  #isStronglyFairFrom(begin: number): boolean {
    for (const [name, at] of this.#lastEnabled)
      if (at >= begin && (this.#lastTaken.get(name) ?? -1) < begin) return false;
    return true;
  }

  /**
   * Updates `#starvedSince`, `#lastEnabled` and `#lastTaken` for the run's state at index `at`, and
   * for the step that led to it. `loopFrom` uses these maps to tell whether a cycle is fair.
   */
  #account(at: number): void {
    const served = at === 0 ? null : this.#classesAt(at - 1).served[this.#numbers[at]!]!;
    const before = this.#starvedSince;
    this.#starvedSince = new Map();
    for (const name of this.#classesAt(at).enabled) {
      const since = served === null || served.includes(name) ? at : (before.get(name) ?? at);
      this.#starvedSince.set(name, since);
      if (isStrong(name)) this.#lastEnabled.set(name, at);
    }
    for (const name of served ?? []) if (isStrong(name)) this.#lastTaken.set(name, at - 1);
  }

  /**
   * Groups the actions that are enabled in the run's state at index `at` into the sets to which
   * fairness applies, such as the steps of one node. As in `check`, a timer or other action still
   * counts as enabled after it has occurred as often as the scenario allows.
   */
  #classesAt(at: number): Classes {
    const known = this.#known.get(this.#ids[at]!);
    if (known !== undefined) return known;

    const actions = this.#actions;
    const state = this.#states[at]!;
    actions.list(state);
    const served = Array.from({ length: actions.count }, (_, number) =>
      this.#tables.fairness.classesOf(actions.action(number)),
    );
    const required = served.filter(
      (_, number) => actions.isRequired(number) && actions.changes(number),
    );
    const enabled = [...new Set([...required.flat(), ...this.#limited.classes(state)])];

    if (this.#known.size === MAX_KNOWN) this.#known.clear();
    this.#known.set(this.#ids[at]!, { enabled, served });
    return { enabled, served };
  }
}
