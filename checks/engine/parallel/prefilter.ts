/**
 * Drops the successors that would have no effect on the main thread: those whose representative is
 * stored or already passed on, and whose transition no action property needs. When in doubt it keeps
 * a successor, and it changes none, so the main thread decides everything.
 */
import { hashRow } from "../../base/memory/hash.ts";
import { ListInterner } from "../../base/memory/list-interner.ts";
import type { SharedProjection } from "../memos/observer.ts";
import { BATCH, type Batch } from "../store/batch.ts";
import { packInto, unpackInto } from "../store/layout.ts";
import type { CandidateStates, Store } from "../store/store.ts";
import type { ReadingSymmetry } from "./readers.ts";
import type { SharedArrays } from "./snapshot.ts";

/**
 * A worker's caches of recent states have 2^14 entries. A single thread would lose more to their cache
 * misses than it gains, but here each hit relieves the main thread.
 */
export const FILTER_BITS = 14;

export class Prefilter {
  /** After `mark`: 1 for each successor to keep. */
  readonly isKept: Uint8Array = new Uint8Array(BATCH);
  /** Whether to use the visited set even if that saves the main thread nothing else. */
  looksUp = false;
  readonly #steps: readonly StepFilter[];
  /** The states to look up, with their places in the batch where the parents would be. */
  readonly #probes: { readonly items: Int32Array; pending: number };
  readonly #found = new Int32Array(BATCH);
  readonly #columns: Int32Array;
  /** A direct-mapped cache of recent representatives, like `Batch.filter`. */
  readonly #recent: Int32Array;

  constructor({ steps, store: { layout } }: SharedArrays) {
    this.#steps = steps.map(({ length }) => new StepFilter(length));
    this.#probes = { items: new Int32Array(BATCH * (layout.words + 2)), pending: 0 };
    this.#columns = new Int32Array(layout.word.length);
    this.#recent = new Int32Array(layout.words << FILTER_BITS).fill(-1);
  }

  mark(
    batch: Batch,
    store: Store,
    steps: SharedArrays["steps"],
    symmetry: ReadingSymmetry | null,
  ): void {
    const { isKept } = this;
    const found = this.#found;
    if (batch.isFiltering && symmetry === null) {
      if (!this.looksUp) return void isKept.fill(1, 0, batch.pending);
      store.visited.find(store, batch, found, 0);
      for (let at = 0; at < batch.pending; at++) isKept[at] = found[at]! >>> 31;
      return;
    }
    isKept.fill(0, 0, batch.pending);
    for (const [at, filter] of this.#steps.entries()) filter.mark(steps[at]!, store, batch, isKept);
    const probes = this.#probes;
    const stride = store.layout.words + 2;
    probes.pending = 0;
    for (let at = 0; at < batch.pending; at++)
      if (isKept[at] === 0 && (batch.isFiltering || batch.isRecent[at] === 0))
        this.#addProbe(batch.items, at, store, symmetry);
    store.visited.find(store, probes, found, 0);
    for (let at = 0; at < probes.pending; at++)
      isKept[probes.items[(at + 1) * stride - 1]!] = found[at]! >>> 31;
  }

  #addProbe(
    from: Int32Array,
    at: number,
    { layout }: Store,
    symmetry: ReadingSymmetry | null,
  ): void {
    const { words, mask } = layout;
    const { items, pending } = this.#probes;
    const base = pending * (words + 2);
    if (symmetry === null)
      for (let word = 0; word <= words; word++) items[base + word] = from[at * (words + 2) + word]!;
    else {
      unpackInto(this.#columns, from, at * (words + 2), layout);
      const image = symmetry.canonical(this.#columns);
      if (image === null || !fits(image, mask)) {
        this.isKept[at] = 1;
        return;
      }
      packInto(items, image, layout, base);
      items[base + words] = hashRow(items, base, words);
      if (this.#isRecent(items, base, words)) return;
    }
    items[base + words + 1] = at;
    this.#probes.pending++;
  }

  /** Whether a representative is in the cache, which it is from now on. */
  #isRecent(items: Int32Array, base: number, words: number): boolean {
    const recent = this.#recent;
    const at = (items[base + words]! >>> (32 - FILTER_BITS)) * words;
    let differs = 0;
    for (let word = 0; word < words; word++) {
      differs |= recent[at + word]! ^ items[base + word]!;
      recent[at + word] = items[base + word]!;
    }
    return differs === 0;
  }
}

const fits = (columns: Int32Array, mask: Int32Array): boolean => {
  for (let column = 0; column < columns.length; column++)
    if (columns[column]! >= mask[column]!) return false;
  return true;
};

/** A worker forgets the changes that it has seen when there are more than this many. */
const MAX_CHANGES = 2 ** 18;

/**
 * Tells a worker which transitions the main thread still has to check against action properties.
 */
class StepFilter {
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
    batch: CandidateStates,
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
    { items, pending }: CandidateStates,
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
