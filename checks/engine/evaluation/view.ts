/**
 * Memoised state predicates that share one observation function. Each node's observed value is
 * interned to a small id; a predicate runs once for each tuple of ids that occurs.
 */
import type { Observation } from "../../../models/language/protocol.ts";
import { PairMap } from "../../base/memory/pair-map.ts";
import type { Layout } from "../store/layout.ts";
import type { Store } from "../store/store.ts";
import type { Tables } from "../states/tables.ts";
import { observedIn } from "./orbits.ts";
import type { Predicate, ProjectedObservation } from "./projections.ts";

/**
 * The most predicates evaluated together: their result bits share 16 bits with the flag `KNOWN`.
 */
export const MAX_PREDICATES = 15;
const KNOWN = 1 << MAX_PREDICATES;
/** The maximum key width, in bits, for which results are memoised in a direct-indexed table. */
const DIRECT_BITS = 22;

const NONE = new Int32Array(0);

export class View {
  readonly #projections: ProjectedObservation["projections"];
  readonly #evaluate: ProjectedObservation["holding"];
  /**
   * The bit offset of each observed value's id in a memo key; null if keys exceed `DIRECT_BITS`.
   */
  #shifts: Int32Array | null = null;
  /** The last seen bit layout of packed states, and where the predicates' inputs lie in it. */
  #layout: Layout | null = null;
  #columns: Layout = { words: 0, word: NONE, shift: NONE, mask: NONE };
  #widths: number[];
  #direct = new Uint16Array(1);
  /**
   * A trie that replaces the direct-indexed memo if keys are too wide. Each level maps (prefix id,
   * value id) to the next prefix id; the last level maps to an index into `#folded`.
   */
  readonly #folds: PairMap[] = [];
  readonly #folded: number[] = [];
  #partial = 0;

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

  #lookUp(store: Store, row: number): number {
    if (store.layout !== this.#layout) this.#adaptTo(store.layout);
    const { rows } = store;
    const { words, word, shift, mask } = this.#columns;
    const projections = this.#projections;
    const shifts = this.#shifts!;
    const base = row * words;
    let key = 0;
    for (let at = 0; at < shifts.length; at++) {
      const { ids } = projections[at]!;
      const number = (rows[base + word[at]!]! >>> shift[at]!) & mask[at]!;
      const id = number < ids.length ? ids[number]! : -1;
      if (id < 0) return this.#widen(store, row);
      key |= id << shifts[at]!;
    }
    const known = this.#direct[key]!;
    if (known !== 0) return known ^ KNOWN;
    const bits = this.#evaluate(this.#idsOf(store, row));
    this.#direct[key] = bits | KNOWN;
    return bits;
  }

  /** Locates the state components that the predicates read in a new bit layout of packed states. */
  #adaptTo(layout: Layout): void {
    const of = (numbers: Int32Array) =>
      Int32Array.from(this.#projections, ({ column }) => numbers[column]!);
    const { words, word, shift, mask } = layout;
    this.#layout = layout;
    this.#columns = { words, word: of(word), shift: of(shift), mask: of(mask) };
  }

  /** Slow path for a new observed value: interns it, and widens the memo keys if necessary. */
  #widen(store: Store, row: number): number {
    const ids = this.#idsOf(store, row);
    const widths = ids.map((id, at) => Math.max(this.#widths[at]!, 32 - Math.clz32(id)));
    if (widths.some((width, at) => width > this.#widths[at]!)) {
      this.#widths = widths;
      this.#resizeKeys();
    }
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
