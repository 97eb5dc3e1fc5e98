/**
 * The arrays of a search that its worker threads read. The main thread keeps filling them, and posts
 * a new snapshot when it has replaced one by a larger copy. An old snapshot only has fewer entries.
 */
import { grown } from "../../base/memory/byte-table.ts";
import { sharedIntegers } from "../../base/memory/sharing.ts";
import type { Observer, SharedProjection } from "../memos/observer.ts";
import type { SharedSymmetry } from "../states/symmetry.ts";
import type { Tables } from "../states/tables.ts";
import type { ListPool } from "../store/list-pool.ts";
import type { SharedStore, Store } from "../store/store.ts";

export interface SharedArrays {
  /** The number of recalls so far. A worker's results from before the latest may have been dropped. */
  readonly recalls: number;
  readonly store: SharedStore;
  readonly pool: Pick<ListPool, "words" | "starts" | "firsts">;
  readonly gates: Int32Array;
  readonly history: Int32Array;
  readonly sends: Int32Array;
  /** By step: the id of its rule + 1. */
  readonly rules: Int32Array;
  readonly symmetry: SharedSymmetry | null;
  readonly steps: readonly (readonly SharedProjection[])[];
}

export class Snapshots {
  readonly #tables: Tables;
  readonly #store: Store;
  readonly #observers: readonly Observer[];
  #rules = sharedIntegers(1 << 10);
  #steps = 0;
  #leaves: readonly unknown[] = [];

  constructor(tables: Tables, store: Store, observers: readonly Observer[]) {
    this.#tables = tables;
    this.#store = store;
    this.#observers = observers;
  }

  /**
   * Returns a snapshot, and the size in bytes of the arrays that it supersedes; null if the last one
   * is up to date. The first call moves the arrays to shared memory.
   */
  next(recalls: number): { readonly snapshot: SharedArrays; readonly superseded: number } | null {
    const { lists, environment, history, sending, symmetry, steps } = this.#tables;
    if (steps.size > this.#rules.length) this.#rules = grown(this.#rules, steps.size);
    for (; this.#steps < steps.size; this.#steps++)
      this.#rules[this.#steps] = steps.rule(this.#steps) + 1;
    const snapshot = {
      recalls,
      store: this.#store.share(),
      pool: lists.pool.share(),
      gates: environment.passes.share(),
      history: history.share(),
      sends: sending.share(),
      rules: this.#rules,
      symmetry: symmetry?.share() ?? null,
      steps: this.#observers.flatMap((observer) => observer.shareSteps?.() ?? []),
    };
    const [before, leaves] = [this.#leaves, leavesOf(snapshot, [])];
    if (leaves.every((leaf, at) => leaf === before[at])) return null;
    this.#leaves = leaves;
    return { snapshot, superseded: bytesIn(before.filter((leaf) => !leaves.includes(leaf))) };
  }

  /** The size in bytes of the arrays of the last snapshot. */
  get bytes(): number {
    return bytesIn(this.#leaves);
  }
}

/** Appends the typed arrays and primitive values of a structure to a list. */
const leavesOf = (value: unknown, leaves: unknown[]): unknown[] => {
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) leaves.push(value);
  else for (const part of Object.values(value)) leavesOf(part, leaves);
  return leaves;
};

const bytesIn = (leaves: readonly unknown[]): number =>
  leaves.reduce<number>((sum, leaf) => sum + (ArrayBuffer.isView(leaf) ? leaf.byteLength : 0), 0);
