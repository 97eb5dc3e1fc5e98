/**
 * Buffer of successors that are not in the store yet. They are inserted together, so that the cache
 * misses of their hash slots overlap.
 */
import type { Layout } from "./layout.ts";
import { copyPacked, hashPacked } from "./packed.ts";
import type { CandidateStates } from "./visited.ts";

/** The capacity of a batch of successors, in states. */
export const BATCH = 1024;

/** Bit flags that record what is already known about a successor state before it is stored. */
export const SuccessorMark = {
  /**
   * The transition to this successor has not been checked against the `alwaysStep` properties yet.
   * This flag is never combined with another.
   */
  unchecked: 1,
  /** Symmetry reduction has already replaced the successor by its canonical form. */
  canonical: 2,
  /** The successor is a duplicate, and will not be inserted. */
  dropped: 4,
  /**
   * A lookup has shown that the successor differs from all stored states with an index below
   * `Batch.horizon`.
   */
  absent: 8,
  /**
   * State properties read the same values in this successor as in an earlier state, so they need
   * not be evaluated again.
   */
  familiar: 16,
} as const;

export interface Successors extends CandidateStates {
  readonly marks: Uint8Array;
}

/** The value of `Batch.horizon` that sets no bound: it exceeds the index of every state. */
export const NO_HORIZON: number = 2 ** 31 - 1;

/** The fewest words that are copied with `Int32Array.set`. For fewer, a plain loop is faster. */
const MIN_BULK_COPY_WORDS = 48;

export class Batch implements Successors {
  /** The buffered successors. Each item holds a packed state, its hash, and its parent's index. */
  items = new Int32Array(0);
  /** The `SuccessorMark` flags of each buffered successor. */
  readonly marks: Uint8Array = new Uint8Array(BATCH);
  /**
   * For each successor buffered by `add`, the flags of the transition that led to it, such as
   * `FAULT`.
   */
  readonly flags: Uint8Array = new Uint8Array(BATCH);
  /** The number of buffered successors. */
  pending = 0;
  /**
   * How many stored states an earlier duplicate lookup has covered. A successor with the mark
   * `absent` equals none of the first `horizon` states, but may equal a state that was stored
   * later.
   */
  horizon: number = NO_HORIZON;
  /** Whether a successor that equals its parent is dropped. */
  dropsLoops = false;
  /** The number of transitions generated from expanded states. */
  generated = 0;
  /** The number of words that one successor takes in `items`. */
  #stride = 0;
  /** The index in the batch of the first successor of the state that is being expanded. */
  #rowStart = 0;
  /** The value of `generated` before the expansion of the current state, kept for a rollback. */
  #generatedBefore = 0;
  /** A reused buffer for the successors that still await the check of `alwaysStep` properties. */
  #unchecked = new Int32Array(0);

  /** Resets the buffer for a new bit layout of states. */
  adopt({ words }: Layout): void {
    this.#stride = words + 2;
    this.items = new Int32Array(BATCH * this.#stride);
  }

  /** The offset in `items` of the packed words of the next successor. */
  get nextOffset(): number {
    return this.pending * this.#stride;
  }

  /** Marks the start of a state's successors in the batch. Call it before expanding the state. */
  begin(): void {
    this.#rowStart = this.pending;
    this.#generatedBefore = this.generated;
  }

  /**
   * Adds a successor to the batch. The caller must already have written its packed words into
   * `items`, directly after the last buffered successor.
   */
  add(parent: number, flags: number): void {
    const words = this.#stride - 2;
    const base = this.pending * this.#stride;
    this.items[base + words] = hashPacked(this.items, base, words);
    this.items[base + words + 1] = parent;
    this.flags[this.pending] = flags;
    this.marks[this.pending++] = SuccessorMark.unchecked;
  }

  /**
   * Copies the successors `from..to - 1` of another buffer to the end of this batch. `marks` holds
   * their `SuccessorMark` flags, one byte each, which say what is already known about a successor,
   * such as that it is a duplicate. The caller must ensure that the batch has room.
   */
  append(source: Int32Array, marks: Uint8Array, from: number, to: number): void {
    const { items, pending } = this;
    const first = from * this.#stride;
    const end = to * this.#stride;
    const target = pending * this.#stride;

    if (end - first >= MIN_BULK_COPY_WORDS) {
      items.set(source.subarray(first, end), target);
      this.marks.set(marks.subarray(from, to), pending);
    } else {
      for (let at = first; at < end; at++) items[target + at - first] = source[at]!;
      for (let at = from; at < to; at++) this.marks[pending + at - from] = marks[at]!;
    }
    this.pending += to - from;
  }

  /**
   * Returns the buffered successors that still await the check of `alwaysStep` properties. The next
   * call overwrites the result.
   */
  unchecked(): CandidateStates {
    const { items, marks } = this;
    const stride = this.#stride;
    if (this.#unchecked.length !== items.length) this.#unchecked = new Int32Array(items.length);

    const copy = this.#unchecked;
    let pending = 0;
    for (let at = 0; at < this.pending; at++) {
      if (marks[at] !== SuccessorMark.unchecked) continue;
      copyPacked(items, at * stride, copy, pending++ * stride, stride);
    }
    return { items: copy, pending };
  }

  /** Drops the current state's successors from the batch, and rolls back their count. */
  rollBackRow(): void {
    this.pending = this.#rowStart;
    this.generated = this.#generatedBefore;
  }

  /** Empties the batch after a flush, which may happen in the middle of a state's expansion. */
  clear(): void {
    this.#rowStart = 0;
    this.pending = 0;
    this.horizon = NO_HORIZON;
  }

  /** Given a successor's position in this batch, returns the index of its parent in the store. */
  parentOf(index: number): number {
    return this.items[index * this.#stride + this.#stride - 1]!;
  }
}
