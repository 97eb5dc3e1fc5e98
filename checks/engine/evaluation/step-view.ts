/**
 * Memoised predicates over transitions, for one observation. The observation of a state is interned
 * to one number; a predicate runs once for each pair of different numbers.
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
  /** For each projection: (combination so far, intern id) -> next combination. */
  readonly #folds: readonly PairMap[];
  #combinations = 1;
  /** The intern ids of each complete combination. */
  readonly #seen: (readonly number[])[] = [];
  readonly #answers = new PairMap();

  constructor(tables: Tables, observation: Observation, predicates: readonly Predicate[]) {
    const { projections, holding } = observedIn(tables, observation, predicates);
    this.#projections = projections;
    this.#evaluate = holding;
    this.#folds = projections.map(() => new PairMap());
  }

  /**
   * Whether a step from one packed row to another changes what is observed. Most steps do not, so
   * this looks only at columns that have changed, and interns nothing.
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

  /** Interns the observation of a packed row that begins at `base`. */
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

  /** Evaluates the predicates on a pair from `seen`; returns a bit for each one that holds. */
  holding(before: number, after: number): number {
    const known = this.#answers.get(before, after);
    if (known >= 0) return known;
    const bits = this.#evaluate(this.#seen[before]!, this.#seen[after]!);
    this.#answers.set(before, after, bits);
    return bits;
  }
}
