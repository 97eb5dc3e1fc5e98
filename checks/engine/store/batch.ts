/**
 * Buffer of successors that are not in the store yet. They are inserted together, so that the cache
 * misses of their hash slots overlap.
 */
import type { Layout } from "./layout.ts";

/** The capacity of a batch of successors, in states. */
export const BATCH = 1024;

export class Batch {
  /** The buffered successors. Each item holds a packed state, its hash, and its parent's index. */
  items = new Int32Array(0);
  /** A direct-mapped cache of recently generated states, for dropping duplicates early. */
  filter = new Int32Array(0);
  /** The action flags of each buffered successor. Valid only when duplicate filtering is off. */
  readonly flags = new Uint8Array(BATCH);
  /** While filtering is off: 1 for each buffered successor that `filter` would have dropped. */
  readonly isRecent = new Uint8Array(BATCH);
  pending = 0;
  /** Whether recently seen successors are dropped early. Off if every transition is needed. */
  isFiltering = true;
  /** Whether a successor that equals its parent is dropped. */
  dropsLoops = false;
  #stride = 0;
  /** The number of transitions generated from expanded states. */
  generated = 0;
  /** The index in the batch of the current state's first successor. */
  #rowBegins = 0;
  /** The number of transitions before those of the current state. */
  #generatedBefore = 0;

  /** The filter has 2^filterBits entries. */
  readonly filterBits: number;

  constructor(filterBits = 12) {
    this.filterBits = filterBits;
  }

  /**
   * Resets the successor buffer for a new bit layout of states. The duplicate filter starts with
   * all-ones states, which cannot occur, since no bit field ever holds its maximum value.
   */
  adopt({ words }: Layout): void {
    this.#stride = words + 2;
    this.items = new Int32Array(BATCH * this.#stride);
    this.filter = new Int32Array(words << this.filterBits).fill(-1);
  }

  /** Marks the start of a state's successors in the batch. Call it before expanding the state. */
  begin(): void {
    this.#rowBegins = this.pending;
    this.#generatedBefore = this.generated;
  }

  /** Writes back the counters that the inner loop keeps in local variables. */
  save(pending: number, counted: number): void {
    this.pending = pending;
    this.generated += counted;
  }

  /** Drops the current state's successors from the batch, and rolls back their count. */
  rollBackRow(): void {
    this.pending = this.#rowBegins;
    this.generated = this.#generatedBefore;
  }

  /**
   * Drops the recent duplicates that were kept because filtering is off, once their transitions have
   * been checked.
   */
  dropRecent(): void {
    const { items, isRecent, pending } = this;
    const stride = this.#stride;
    let kept = 0;
    for (let at = 0; at < pending; at++) {
      for (let w = 0; w < stride; w++) items[kept * stride + w] = items[at * stride + w]!;
      kept += isRecent[at]! ^ 1;
    }
    isRecent.fill(0, 0, pending);
    this.pending = kept;
  }

  /** Empties the batch after a flush, which may happen in the middle of a state's expansion. */
  clear(): void {
    this.#rowBegins = 0;
    this.pending = 0;
  }

  /** Returns the parent of the buffered successor at index `place`. */
  origin(place: number): number {
    return this.items[place * this.#stride + this.#stride - 1]!;
  }
}
