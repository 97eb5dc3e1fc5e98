/**
 * Memoised predicates that share one observation function. Each node's observed value is interned
 * to a small id; a state predicate runs once for each tuple of ids that occurs.
 */
import type { Observation } from "../../../models/language/protocol.ts";
import { PairMap } from "../../base/memory/pair-map.ts";
import { shared } from "../../base/memory/sharing.ts";
import type { SharedProjection } from "../memos/observer.ts";
import type { Tables } from "../states/tables.ts";
import { BATCH } from "../store/batch.ts";
import type { Layout } from "../store/layout.ts";
import type { CandidateStates, Store } from "../store/store.ts";
import { observedIn } from "./orbits.ts";
import type { Predicate, ProjectedObservation } from "./projections.ts";

/**
 * The most predicates evaluated together: their result bits share 16 bits with the flag `KNOWN`.
 */
export const MAX_PREDICATES = 15;
const KNOWN = 1 << MAX_PREDICATES;
/** The maximum key width, in bits, for which results are memoised in a direct-indexed table. */
const DIRECT_BITS = 22;

export class View {
  readonly #projections: ProjectedObservation["projections"];
  readonly #evaluate: ProjectedObservation["holding"];
  /**
   * The bit offset of each observed value's id in a memo key; null if keys exceed `DIRECT_BITS`.
   */
  #shifts: Int32Array | null = null;
  #widths: number[];
  #direct = new Uint16Array(1);
  /**
   * A trie that replaces the direct-indexed memo if keys are too wide. Each level maps (prefix id,
   * value id) to the next prefix id; the last level maps to an index into `#folded`.
   */
  readonly #folds: PairMap[] = [];
  readonly #folded: number[] = [];
  #partial = 0;
  readonly #recalled = new Int32Array(BATCH);

  constructor(tables: Tables, observation: Observation, predicates: readonly Predicate[]) {
    const { projections, holding } = observedIn(tables, observation, predicates);
    this.#projections = projections;
    this.#evaluate = holding;
    this.#widths = this.#projections.map(() => 1);
    this.#resizeKeys();
  }

  /** Evaluates the predicates on a stored state; returns a bit mask of those that hold. */
  holding(store: Store, row: number): number {
    // phase: judging
    return this.#shifts === null ? this.#fold(store, row) : this.#lookUp(store, row);
  }

  /** Calls `take` with the result of `holding` for each of the states `first..end - 1`, in order. */
  each(store: Store, first: number, end: number, take: (row: number, bits: number) => void): void {
    for (let from = first; from < end; from += BATCH) {
      const to = Math.min(end, from + BATCH);
      const recalled = this.recall(store, from, to);
      for (let row = from; row < to; row++) {
        const known = recalled[row - from]!;
        take(row, known >= 0 ? known : this.holding(store, row));
      }
    }
  }

  /**
   * Returns the memoised results of `holding` for the states `first..end - 1`, at most `BATCH`, with
   * a negative number where there is none. Runs no code of the model. It goes column by column,
   * which is several times faster than state by state. The array is valid until the next call.
   */
  recall({ rows, layout }: Store, first: number, end: number): Int32Array {
    const count = end - first;
    const results = this.#recalled;
    const shifts = this.#shifts;
    results.fill(shifts === null ? -1 : 0, 0, count);
    if (shifts === null) return results;
    for (let at = 0; at < shifts.length; at++) {
      const { column, ids } = this.#projections[at]!;
      const { words } = layout;
      const shift = layout.shift[column]!;
      const mask = layout.mask[column]!;
      const width = this.#widths[at]!;
      const offset = shifts[at]!;
      for (
        let i = 0, place = first * words + layout.word[column]!;
        i < count;
        i++, place += words
      ) {
        const number = (rows[place]! >>> shift) & mask;
        const id = number < ids.length ? ids[number]! : -1;
        results[i]! |= id >> width === 0 ? id << offset : -1;
      }
    }
    const direct = this.#direct;
    for (let i = 0; i < count; i++) if (results[i]! >= 0) results[i] = direct[results[i]!]! - KNOWN;
    return results;
  }

  #lookUp(store: Store, row: number): number {
    const projections = this.#projections;
    const shifts = this.#shifts!;
    let key = 0;
    for (let at = 0; at < shifts.length; at++) {
      const projection = projections[at]!;
      const id = projection.idOf(store.read(row, projection.column));
      if (id >> this.#widths[at]! !== 0) return this.#widen(store, row);
      key |= id << shifts[at]!;
    }
    const known = this.#direct[key]!;
    if (known !== 0) return known ^ KNOWN;
    const bits = this.#evaluate(this.#idsOf(store, row));
    this.#direct[key] = bits | KNOWN;
    return bits;
  }

  /** Widens the memo keys for an observed value whose id does not fit, and evaluates again. */
  #widen(store: Store, row: number): number {
    const ids = this.#idsOf(store, row);
    this.#widths = ids.map((id, at) => Math.max(this.#widths[at]!, 32 - Math.clz32(id)));
    this.#resizeKeys();
    return this.holding(store, row);
  }

  #resizeKeys(): void {
    let bits = 0;
    const shifts = Int32Array.from(this.#widths, (width) => (bits += width) - width);
    this.#shifts = bits <= DIRECT_BITS ? shifts : null;
    this.#direct = new Uint16Array(this.#shifts === null ? 0 : 1 << bits);
  }

  #fold(store: Store, row: number): number {
    const last = this.#projections.length - 1;
    let combination = 0;
    for (let at = 0; at <= last; at++) {
      const projection = this.#projections[at]!;
      const id = projection.idOf(store.read(row, projection.column));
      const fold = (this.#folds[at] ??= new PairMap());
      let next = fold.get(combination, id);
      if (next < 0) {
        next =
          at < last
            ? this.#partial++
            : this.#folded.push(this.#evaluate(this.#idsOf(store, row))) - 1;
        fold.set(combination, id, next);
      }
      combination = next;
    }
    return this.#folded[combination]!;
  }

  #idsOf(store: Store, row: number): readonly number[] {
    return this.#projections.map((projection) =>
      projection.idOf(store.read(row, projection.column)),
    );
  }
}

/**
 * Memoised action predicates that share one observation function. A state's observation is interned
 * to one id; each predicate runs once for each pair of distinct ids.
 */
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
  findChanges(
    { rows, layout }: Store,
    { items, pending }: CandidateStates,
    changes: Int32Array,
  ): void {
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
