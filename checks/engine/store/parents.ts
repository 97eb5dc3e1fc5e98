/**
 * The parent pointers of the BFS tree, -1 for initial states. States are stored in the order in
 * which their parents are expanded, so parent indices ascend, and are delta-encoded in one byte.
 */
import { resized } from "../../base/memory/capacity.ts";

/** Parent pointers form blocks of 64; the first of each block is stored in full, not as a delta. */
const BLOCK_BITS = 6;
const IN_BLOCK = (1 << BLOCK_BITS) - 1;
/** Escape code for a delta that does not fit in a byte: the parent is stored in `#escaped`. */
const ESCAPE = 255;

export class Parents {
  #steps = new Uint8Array(0);
  #firsts = new Int32Array(0);
  readonly #escaped = new Map<number, number>();
  #last = -1;

  reserve(rows: number): void {
    if (rows <= this.#steps.length) return;
    this.#steps = resized(this.#steps, this.#steps.length, rows);
    this.#firsts = resized(this.#firsts, this.#firsts.length, (rows >> BLOCK_BITS) + 1);
  }

  /** Appends the parent pointer of the next state. States must be set in ascending order. */
  set(row: number, parent: number): void {
    // phase: appending
    const step = parent - this.#last;
    this.#last = parent;
    this.#steps[row] = step;
    if ((row & IN_BLOCK) === 0) this.#firsts[row >> BLOCK_BITS] = parent;
    else if (step >>> 0 >= ESCAPE) this.#setEscaped(row, parent);
  }

  of(row: number): number {
    // phase: other
    let sum = 0;
    for (let at = row; (at & IN_BLOCK) !== 0; at--) {
      const step = this.#steps[at]!;
      if (step === ESCAPE) return sum + this.#escaped.get(at)!;
      sum += step;
    }
    return sum + this.#firsts[row >> BLOCK_BITS]!;
  }

  /** Like `of`, but faster, given the parent of the state before. */
  after(row: number, previous: number): number {
    const step = this.#steps[row]!;
    return step === ESCAPE || (row & IN_BLOCK) === 0 ? this.of(row) : previous + step;
  }

  #setEscaped(row: number, parent: number): void {
    this.#steps[row] = ESCAPE;
    this.#escaped.set(row, parent);
  }

  /** Returns the states on the BFS path to a state, from its initial state to itself. */
  chainTo(row: number): readonly number[] {
    const rows = [];
    for (let at = row; at >= 0; at = this.of(at)) rows.push(at);
    return rows.toReversed();
  }
}
