/** The memo of gates: (environment, gate) -> the id of the next environment, or a sentinel. */
import { SparseTable } from "../../base/memory/sparse-table.ts";
import type { Sharing } from "../../base/memory/sharing.ts";

/** The guard is false. */
export const FORBIDDEN = -1;
/** The guard holds, but the next environment has no id yet. */
export const OPEN = -2;
/** Not computed yet. */
export const UNKNOWN = -3;

export class GateMemo {
  readonly #table: SparseTable;

  /** @param words the result of `share`, to read another thread's memo. */
  constructor(words?: Int32Array) {
    this.#table = new SparseTable(words);
  }

  get(environment: number, gate: number): number {
    return this.#table.get(environment, gate) + OPEN;
  }

  set(environment: number, gate: number, next: number): void {
    this.#table.set(environment, gate, next - OPEN);
  }

  share(sharing: Sharing): Int32Array {
    return this.#table.share(sharing);
  }
}
