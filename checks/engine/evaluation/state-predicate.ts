/**
 * Evaluates one predicate on unpacked state vectors, with memoisation. Unlike `View`, it does not
 * need the states to be stored in the visited set.
 */
import type { Within } from "../../../models/language/protocol.ts";
import type { Tables } from "../states/tables.ts";
import { preparePredicates } from "./orbits.ts";
import type { ProjectedObservation } from "./projections.ts";

export class StatePredicate {
  readonly #observed: ProjectedObservation;
  readonly #results = new Map<string, boolean>();

  /** @param name identifies the predicate in error messages. */
  constructor(tables: Tables, name: string, definition: Within) {
    const predicate = {
      name,
      holds: (...observed: readonly object[]) => definition.holds(...observed),
    };
    this.#observed = preparePredicates(tables, definition.observation, [predicate]);
  }

  /** @param states one state vector; for an action property, the states before and after. */
  holds(...states: readonly (readonly number[])[]): boolean {
    const { projections } = this.#observed;
    const ids = states.map((columns) =>
      projections.map((projection) => projection.idOf(columns[projection.column]!)),
    );
    return this.#results.getOrInsertComputed(
      ids.join(";"),
      () => this.#observed.evaluate(...ids) === 1,
    );
  }
}
