/**
 * Memoised action predicates that share one observation function. A state's observation is interned
 * to one id; each predicate runs once for each pair of distinct ids.
 */
import type { Observation } from "../../../models/language/protocol.ts";
import type { Layout } from "../store/layout.ts";
import { PairMap } from "../../base/memory/pair-map.ts";
import type { Tables } from "../states/tables.ts";
import { observedIn } from "./orbits.ts";
import type { Predicate, ProjectedObservation } from "./projections.ts";

export class StepView {
  readonly #projections: ProjectedObservation["projections"];
  readonly #evaluate: ProjectedObservation["holding"];
  /** A trie that interns tuples, one level per element: (prefix id, value id) -> prefix id. */
  readonly #folds: readonly PairMap[];
  #combinations = 1;
  /** The interned tuples of values that the predicates read, each as a list of value ids. */
  readonly #seen: (readonly number[])[] = [];
  readonly #results = new PairMap();

  constructor(tables: Tables, observation: Observation, predicates: readonly Predicate[]) {
    const { projections, holding } = observedIn(tables, observation, predicates);
    this.#projections = projections;
    this.#evaluate = holding;
    this.#folds = projections.map(() => new PairMap());
  }

  /**
   * Whether a transition between two packed states changes any value that the predicates read. Most
   * do not, so this fast path compares only the changed state components and interns no tuple.
   */
  changes(rows: Int32Array, from: number, items: Int32Array, to: number, layout: Layout): boolean {
    const { word, shift, mask } = layout;
    for (const projection of this.#projections) {
      const { column } = projection;
      const place = word[column]!;
      const before = (rows[from + place]! >>> shift[column]!) & mask[column]!;
      const after = (items[to + place]! >>> shift[column]!) & mask[column]!;
      if (before !== after && projection.idOf(before) !== projection.idOf(after)) return true;
    }
    return false;
  }

  /** Interns the tuple of values that the predicates read in the packed state at offset `base`. */
  seen(rows: Int32Array, base: number, { word, shift, mask }: Layout): number {
    const projections = this.#projections;
    const idAt = (at: number): number => {
      const { column } = projections[at]!;
      const number = (rows[base + word[column]!]! >>> shift[column]!) & mask[column]!;
      return projections[at]!.idOf(number);
    };
    let combination = 0;
    for (let at = 0; at < projections.length; at++) {
      const next = this.#folds[at]!.intern(combination, idAt(at), this.#combinations);
      if (next === this.#combinations) this.#combinations++;
      combination = next;
    }
    this.#seen[combination] ??= projections.map((_, at) => idAt(at));
    return combination;
  }

  /**
   * Evaluates action predicates on the values before and after a step; returns a mask of true ones.
   */
  holding(before: number, after: number): number {
    const known = this.#results.get(before, after);
    if (known >= 0) return known;
    const bits = this.#evaluate(this.#seen[before]!, this.#seen[after]!);
    this.#results.set(before, after, bits);
    return bits;
  }
}
