/** The state constraint (`within` and `caps`): states that violate it are not expanded. */
import type { Store } from "../store/store.ts";
import type { Tables } from "../states/tables.ts";
import { InFlightLimits } from "./in-flight-limits.ts";
import { View } from "./view.ts";

export class Bounds {
  /** The indices of the states that violate the state constraint, ascending. */
  readonly outside: number[] = [];
  readonly #within: View | null;
  readonly #caps: InFlightLimits | null;

  constructor(tables: Tables) {
    const { within, caps } = tables.instance.scenario;
    this.#caps = caps === undefined ? null : new InFlightLimits(tables, caps);
    this.#within =
      within === undefined
        ? null
        : new View(tables, within.observation, [
            { name: "within", holds: (...seen) => within.holds(...seen) },
          ]);
  }

  /** Evaluates the state constraint on the new states, from `first` to the end of the store. */
  found(store: Store, first: number): void {
    // phase: judging
    if (this.#within === null && this.#caps === null) return;
    for (let row = first; row < store.size; row++)
      if (!this.#isInside(store, row)) this.outside.push(row);
  }

  #isInside(store: Store, row: number): boolean {
    if (this.#caps?.holds((node) => store.read(row, node)) === false) return false;
    return this.#within === null || this.#within.holding(store, row) !== 0;
  }
}
