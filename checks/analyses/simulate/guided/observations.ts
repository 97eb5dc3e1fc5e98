/**
 * Evaluates predicates on the successive states of a run. Most steps change no observed value, and
 * a predicate runs once for each tuple of values.
 */
import type { Observation, Within } from "../../../../models/language/protocol.ts";
import { PairMap } from "../../../base/memory/pair-map.ts";
import {
  projectObservation,
  type Predicate,
  type ProjectedObservation,
} from "../../../engine/evaluation/projections.ts";
import { MAX_PREDICATES } from "../../../engine/evaluation/view.ts";
import type { Tables } from "../../../engine/states/tables.ts";

/** Whether a predicate holds in the current state, or for the step into it. */
export type Test = () => boolean;

/** The predicates that share one observation, either all of states or all of steps. */
export class Watch {
  readonly observation: Observation;
  readonly isOfSteps: boolean;
  readonly predicates: Predicate[] = [];
  readonly projections: ProjectedObservation["projections"];
  /** The ids of the observed values in the current state. */
  readonly ids: number[];
  /** A bit mask of the predicates that hold. */
  holding = 0;
  readonly #evaluate: ProjectedObservation["holding"];
  /** A trie that interns tuples of ids: (prefix, id) -> longer prefix. The empty prefix is 0. */
  readonly #trie = new PairMap();
  #prefixes = 1;
  /** The interned prefixes of `ids`, by length. */
  readonly #path: number[];
  /** Memo of `holding`, by the tuples before and after a step. For a state, the first is 0. */
  readonly #results = new PairMap();
  readonly #before: number[] = [];

  constructor(tables: Tables, observation: Observation, isOfSteps: boolean) {
    const { projections, holding } = projectObservation(tables, observation, this.predicates);
    this.observation = observation;
    this.isOfSteps = isOfSteps;
    this.projections = projections;
    this.#evaluate = holding;
    this.ids = projections.map(() => -1);
    this.#path = [0, ...this.ids];
  }

  /** @param isStep whether the state is a successor of the current one. */
  moveTo(state: readonly number[], isStep: boolean): void {
    const { projections, ids } = this;
    const { length } = projections;
    let first = length;
    for (let at = length - 1; at >= 0; at--) {
      const id = projections[at]!.idOf(state[projections[at]!.column]!);
      this.#before[at] = ids[at]!;
      if (id !== ids[at]) first = at;
      ids[at] = id;
    }
    if (this.predicates.length === 0) return;
    const before = this.#path[length]!;
    for (let at = first; at < length; at++) {
      const prefix = this.#trie.intern(this.#path[at]!, ids[at]!, this.#prefixes);
      if (prefix === this.#prefixes) this.#prefixes++;
      this.#path[at + 1] = prefix;
    }
    if (this.isOfSteps) this.holding = isStep && first < length ? this.#resultAfter(before) : -1;
    else if (first < length || !isStep) this.holding = this.#resultAfter(0);
  }

  #resultAfter(before: number): number {
    const tuple = this.#path[this.ids.length]!;
    const known = this.#results.get(before, tuple);
    if (known >= 0) return known;
    const bits = this.isOfSteps ? this.#evaluate(this.#before, this.ids) : this.#evaluate(this.ids);
    this.#results.set(before, tuple, bits);
    return bits;
  }
}

export class Observations {
  readonly #tables: Tables;
  readonly #watches: Watch[] = [];

  constructor(tables: Tables) {
    this.#tables = tables;
  }

  /**
   * Adds a predicate, before the first state is observed.
   * @param name identifies the predicate in error messages.
   */
  test(name: string, predicate: Within, isOfSteps = false): Test {
    const { observation } = predicate;
    const holds: Predicate["holds"] = (...seen) => predicate.holds(...seen);
    const watch =
      this.#watches.find(
        (one) =>
          one.observation === observation &&
          one.isOfSteps === isOfSteps &&
          one.predicates.length < MAX_PREDICATES,
      ) ?? this.#added(observation, isOfSteps);
    const bit = 1 << (watch.predicates.push({ name, holds }) - 1);
    return () => (watch.holding & bit) !== 0;
  }

  /** Returns a watch that keeps the values of an observation up to date. */
  watchOf(observation: Observation): Watch {
    return (
      this.#watches.find((one) => one.observation === observation) ??
      this.#added(observation, false)
    );
  }

  /** @param isStep whether the state is a successor of the current one. */
  moveTo(state: readonly number[], isStep: boolean): void {
    for (const watch of this.#watches) watch.moveTo(state, isStep);
  }

  #added(observation: Observation, isOfSteps: boolean): Watch {
    this.#watches.push(new Watch(this.#tables, observation, isOfSteps));
    return this.#watches.at(-1)!;
  }
}
