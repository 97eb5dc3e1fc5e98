/**
 * Drops the successors that would have no effect on a search: those that are stored or already passed
 * on, and whose transition no action property needs. When in doubt it keeps a successor.
 */
import { ObservationFilter } from "../evaluation/observation-filter.ts";
import { BATCH, SuccessorMark, type Successors } from "../store/batch.ts";
import { packInto, unpackInto } from "../store/layout.ts";
import { copyPacked, hashPacked, isSamePacked } from "../store/packed.ts";
import type { Store } from "../store/store.ts";
import type { ReadingSymmetry } from "./reading-symmetry.ts";
import type { MemoSnapshot } from "./snapshot.ts";

/** The cache of representatives has 2^13 entries. */
const RECENT_BITS = 13;

/** Its caches rely on two things: batches come in ascending order, and the search takes them all. */
export class Sieve {
  /** After `lookUp`: the index of each successor; -1 if it is not stored. */
  readonly found: Int32Array = new Int32Array(BATCH);
  readonly #store: Store;
  readonly #steps: readonly ObservationFilter[];
  readonly #states: readonly ObservationFilter[];
  /** A direct-mapped cache of the representatives that were passed on; at first of no state. */
  #recent: Int32Array | null = null;
  readonly #columns: Int32Array;

  constructor(store: Store, { steps, states }: MemoSnapshot) {
    this.#store = store;
    this.#steps = steps.map(({ length }) => new ObservationFilter(length));
    this.#states = states.map(({ length }) => new ObservationFilter(length));
    this.#columns = new Int32Array(store.layout.columns);
  }

  /** Marks the transitions that action properties have to see, dropped ones too. */
  markSteps(batch: Successors, steps: MemoSnapshot["steps"]): void {
    for (const [at, filter] of this.#steps.entries())
      filter.markChanges(steps[at]!, this.#store, batch);
  }

  /** Replaces the unmarked successors by their representatives, as far as the memos allow. */
  canonicalise({ items, marks, pending }: Successors, symmetry: ReadingSymmetry): void {
    const { layout } = this.#store;
    const { words, mask } = layout;
    for (let item = 0, base = 0; item < pending; item++, base += words + 2) {
      if (marks[item] !== 0) continue;
      unpackInto(this.#columns, items, base, layout);
      const image = symmetry.canonical(this.#columns);
      if (image === null || !fits(image, mask)) continue;
      packInto(items, image, layout, base);
      items[base + words] = hashPacked(items, base, words);
      marks[item] = SuccessorMark.canonical;
    }
  }

  dropRecentRepresentatives({ items, marks, pending }: Successors): void {
    const { words } = this.#store.layout;
    const recent = (this.#recent ??= new Int32Array(words << RECENT_BITS).fill(-1));
    for (let item = 0, base = 0; item < pending; item++, base += words + 2) {
      if (marks[item] !== SuccessorMark.canonical) continue;
      const slot = (items[base + words]! >>> (32 - RECENT_BITS)) * words;
      if (isSamePacked(recent, slot, items, base, words)) marks[item] = SuccessorMark.dropped;
      else copyPacked(items, base, recent, slot, words);
    }
  }

  /** Fills `found` for the successors that have just this mark. */
  lookUp(batch: Successors, mark: number): void {
    this.#store.visited.find(this.#store, batch, this.found, 0, -1, mark);
  }

  /** Of the successors that have just this mark, drops the stored ones, and marks the others. */
  dropStored(batch: Successors, mark: number): void {
    const { marks, pending } = batch;
    const { found } = this;
    this.lookUp(batch, mark);
    for (let item = 0; item < pending; item++)
      if (found[item]! >= 0) marks[item] = SuccessorMark.dropped;
      else if (marks[item] === mark) marks[item] = mark | SuccessorMark.absent;
  }

  /** Marks the absent successors that state properties need not see. */
  markFamiliar(batch: Successors, states: MemoSnapshot["states"]): void {
    const { marks, pending } = batch;
    for (let item = 0; item < pending; item++)
      if ((marks[item]! & SuccessorMark.absent) !== 0) marks[item]! |= SuccessorMark.familiar;
    for (const [at, filter] of this.#states.entries())
      filter.unmarkNovel(states[at]!, this.#store, batch);
  }
}

const fits = (columns: Int32Array, mask: Int32Array): boolean => {
  for (let column = 0; column < columns.length; column++)
    if (columns[column]! >= mask[column]!) return false;
  return true;
};
