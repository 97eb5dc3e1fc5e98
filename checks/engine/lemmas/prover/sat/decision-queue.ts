/**
 * The VMTF (variable move-to-front) heuristic: the solver decides the unassigned variable that took
 * part in a conflict most recently. Unlike a heap, the queue costs little when a query assigns all
 * variables with few conflicts, as most queries here do.
 */
const END = -1;

export class DecisionQueue {
  readonly #older: Int32Array;
  readonly #newer: Int32Array;
  readonly #time: Float64Array;
  #newest: number;
  /** Invariant: all variables that are newer than the cursor are assigned. */
  #cursor: number;

  constructor(length: number) {
    this.#older = Int32Array.from({ length }, (_, variable) => variable - 1);
    this.#newer = Int32Array.from({ length }, (_, variable) => variable + 1);
    this.#time = Float64Array.from({ length }, (_, variable) => variable);
    this.#newest = this.#cursor = length - 1;
  }

  /** Moves assigned variables to the front, and keeps their order. */
  bump(variables: readonly number[]): void {
    const time = this.#time;
    for (const variable of variables.toSorted((a, b) => time[a]! - time[b]!)) {
      if (variable === this.#newest) continue;
      const older = this.#older[variable]!;
      const newer = this.#newer[variable]!;
      this.#older[newer] = older;
      if (older !== END) this.#newer[older] = newer;
      this.#older[variable] = this.#newest;
      this.#newer[this.#newest] = variable;
      time[variable] = time[this.#newest]! + 1;
      this.#newest = variable;
    }
  }

  /** Notes that a variable is unassigned again. */
  release(variable: number): void {
    if (this.#time[variable]! > this.#time[this.#cursor]!) this.#cursor = variable;
  }

  /** The newest unassigned variable, given the values of literals; null if there is none. */
  next(values: Int8Array): number | null {
    for (let variable = this.#cursor; variable !== END; variable = this.#older[variable]!) {
      this.#cursor = variable;
      if (values[2 * variable] === 0) return variable;
    }
    return null;
  }
}
