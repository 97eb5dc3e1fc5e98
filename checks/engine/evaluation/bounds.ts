/** The state constraint (`within` and `caps`): states that violate it are not expanded. */
import { OutOfMemory } from "../../base/errors.ts";
import type { Store } from "../store/store.ts";
import type { Tables } from "../states/tables.ts";
import { InFlightLimits } from "./in-flight-limits.ts";
import { View } from "./view.ts";

/** V8 aborts the process when an array grows much beyond this length. */
const MAX_OUTSIDE = 10 ** 8;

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
    const recalled = this.#within?.recall(store, first, store.size);
    for (let row = first; row < store.size; row++)
      if (!this.#isInside(store, row, recalled?.[row - first] ?? -1)) this.outside.push(row);
    if (this.outside.length > MAX_OUTSIDE)
      throw new OutOfMemory("too many states outside the bounds");
  }

  /** @param known the memoised result of `within`; negative if there is none. */
  #isInside(store: Store, row: number, known: number): boolean {
    if (this.#caps?.holds((node) => store.read(row, node)) === false) return false;
    return this.#within === null || (known >= 0 ? known : this.#within.holding(store, row)) !== 0;
  }
}
