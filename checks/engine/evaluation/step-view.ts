/**
 * Memoised action predicates that share one observation function. A state's observation is interned
 * to one id; each predicate runs once for each pair of distinct ids.
 */
import type { Observation } from "../../../models/language/protocol.ts";
import type { Layout } from "../store/layout.ts";
import { PairMap } from "../../base/memory/pair-map.ts";
import { shared } from "../../base/memory/sharing.ts";
import type { SharedProjection } from "../memos/observer.ts";
import type { Arrivals, Store } from "../store/store.ts";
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
  /** Scratch buffer for the tuple that is being interned. */
  readonly #ids: number[] = [];
  readonly #results = new PairMap();

  constructor(tables: Tables, observation: Observation, predicates: readonly Predicate[]) {
    const { projections, holding } = observedIn(tables, observation, predicates);
    this.#projections = projections;
    this.#evaluate = holding;
    this.#folds = projections.map(() => new PairMap());
  }

  /**
   * Sets `changes[i]` to 0 if transition `i` of a batch changes no value that the predicates read.
   * Most change none, so this fast path goes column by column and interns no tuple.
   */
  findChanges({ rows, layout }: Store, { items, pending }: Arrivals, changes: Int32Array): void {
    const { words } = layout;
    changes.fill(0, 0, pending);
    for (const { column, ids } of this.#projections) {
      const word = layout.word[column]!;
      const shift = layout.shift[column]!;
      const mask = layout.mask[column]!;
      for (let at = 0, base = 0; at < pending; at++, base += words + 2) {
        const before = (rows[items[base + words + 1]! * words + word]! >>> shift) & mask;
        const after = (items[base + word]! >>> shift) & mask;
        const one = before < ids.length ? ids[before]! : -1;
        const other = after < ids.length ? ids[after]! : -1;
        // A value that has not been observed yet has the id -1, and counts as a change.
        changes[at]! |= (one ^ other) | (one >> 31);
      }
    }
  }

  share(): readonly SharedProjection[] {
    return this.#projections.map((one) => ({
      column: one.column,
      ids: (one.ids = shared(one.ids)),
    }));
  }

  /** Interns the tuple of values that the predicates read in the packed state at offset `base`. */
  seen(rows: Int32Array, base: number, { word, shift, mask }: Layout): number {
    const projections = this.#projections;
    const ids = this.#ids;
    let combination = 0;
    for (let at = 0; at < projections.length; at++) {
      const { column } = projections[at]!;
      const number = (rows[base + word[column]!]! >>> shift[column]!) & mask[column]!;
      ids[at] = projections[at]!.idOf(number);
      const next = this.#folds[at]!.intern(combination, ids[at]!, this.#combinations);
      if (next === this.#combinations) this.#combinations++;
      combination = next;
    }
    this.#seen[combination] ??= [...ids];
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
