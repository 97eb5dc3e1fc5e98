/** A memoised state predicate, for states that are not in the visited set. */
import type { Within } from "../../../models/language/protocol.ts";
import type { Tables } from "../states/tables.ts";
import { observedIn } from "./orbits.ts";
import type { ProjectedObservation } from "./projections.ts";

export class StatePredicate {
  readonly #projections: ProjectedObservation["projections"];
  readonly #evaluate: ProjectedObservation["holding"];
  readonly #known = new Map<string, boolean>();

  /** @param name identifies the predicate in error messages. */
  constructor(tables: Tables, name: string, definition: Within) {
    const predicate = { name, holds: (...seen: readonly object[]) => definition.holds(...seen) };
    const { projections, holding } = observedIn(tables, definition.observation, [predicate]);
    this.#projections = projections;
    this.#evaluate = holding;
  }

  /** @param states one state vector; for an action property, the states before and after. */
  holds(...states: readonly (readonly number[])[]): boolean {
    const ids = states.map((columns) => this.#idsOf(columns));
    const key = ids.join(";");
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    const holds = this.#evaluate(...ids) === 1;
    this.#known.set(key, holds);
    return holds;
  }

  #idsOf(columns: readonly number[]): readonly number[] {
    return this.#projections.map((projection) => projection.idOf(columns[projection.column]!));
  }
}
