/**
 * A satisfiable conjunction of constraints `x - y >= c` over integers, as a difference-bound matrix
 * (Dill 1989). The variable "" is 0.
 */
export class Differences {
  readonly #names: string[];
  /** `#least[x][y]` is the least value of x - y that the constraints allow. */
  readonly #least: number[][];

  constructor(original?: Differences) {
    this.#names = original ? [...original.#names] : [""];
    this.#least = original ? original.#least.map((row) => [...row]) : [[0]];
  }

  get names(): readonly string[] {
    return this.#names;
  }

  has(name: string): boolean {
    return this.#names.includes(name);
  }

  leastOf(x: string, y: string): number {
    const column = this.#indexOf(y);
    return this.#least[this.#indexOf(x)]![column]!;
  }

  /** Adds `x - y >= least`, which must not contradict the other constraints. */
  assume(x: string, y: string, least: number): void {
    const column = this.#indexOf(x);
    const fromY = this.#least[this.#indexOf(y)]!;
    for (const row of this.#least)
      for (let at = 0; at < row.length; at++)
        row[at] = Math.max(row[at]!, row[column]! + least + fromY[at]!);
  }

  #indexOf(name: string): number {
    if (!this.has(name)) {
      for (const row of this.#least) row.push(-Infinity);
      this.#least.push([...this.#names.map(() => -Infinity), 0]);
      this.#names.push(name);
    }
    return this.#names.indexOf(name);
  }
}
