/** Tells a worker which transitions the main thread still has to check against action properties. */
import { ListInterner } from "../../base/memory/list-interner.ts";
import type { SharedProjection } from "../memos/observer.ts";
import type { Arrivals, Store } from "../store/store.ts";
import { BATCH } from "../store/batch.ts";

/** A worker forgets the changes that it has seen when there are more than this many. */
const MAX_CHANGES = 2 ** 18;

export class StepFilter {
  /** The changes of observed values that this thread has passed on: the ids before and after. */
  #changes = new ListInterner();
  #count = 0;
  readonly #change: Int32Array;
  /** For each projection and transition, the ids before and after. */
  readonly #ids: Int32Array;
  readonly #differences = new Int32Array(BATCH);

  constructor(projections: number) {
    this.#change = new Int32Array(2 * projections);
    this.#ids = new Int32Array(2 * projections * BATCH);
  }

  /** Sets `isDue[i]` to 1 if transition `i` of a batch may make a change that none before has made. */
  mark(
    projections: readonly SharedProjection[],
    store: Store,
    batch: Arrivals,
    isDue: Uint8Array,
  ): void {
    const [change, ids, differences] = [this.#change, this.#ids, this.#differences];
    this.#project(projections, store, batch);
    if (this.#count > MAX_CHANGES) [this.#changes, this.#count] = [new ListInterner(), 0];
    for (let at = 0; at < batch.pending; at++) {
      if (differences[at] === 0) continue;
      if (differences[at]! > 0) {
        for (let i = 0; i < change.length; i++) change[i] = ids[at * change.length + i]!;
        if (this.#changes.internPrefix(change, change.length) < this.#count) continue;
        this.#count++;
      }
      isDue[at] = 1;
    }
  }

  /** Fills `#ids`, and `#differences`: 0 where no id changes, and negative where one is unknown. */
  #project(
    projections: readonly SharedProjection[],
    { rows, layout }: Store,
    { items, pending }: Arrivals,
  ): void {
    const { words } = layout;
    const [all, differences] = [this.#ids, this.#differences.fill(0, 0, pending)];
    const stride = this.#change.length;
    for (let place = 0; place < projections.length; place++) {
      const { column, ids } = projections[place]!;
      const word = layout.word[column]!;
      const shift = layout.shift[column]!;
      const mask = layout.mask[column]!;
      for (
        let at = 0, base = 0, to = 2 * place;
        at < pending;
        at++, base += words + 2, to += stride
      ) {
        const before = (rows[items[base + words + 1]! * words + word]! >>> shift) & mask;
        const after = (items[base + word]! >>> shift) & mask;
        const one = (all[to] = before < ids.length ? ids[before]! : -1);
        const other = (all[to + 1] = after < ids.length ? ids[after]! : -1);
        differences[at]! |= (one ^ other) | (one >> 31);
      }
    }
  }
}
