import { ByteTable } from "./byte-table.ts";

/** Interns lists of integers: assigns consecutive ids in order of first appearance. */
export class ListInterner {
  readonly #table = new ByteTable();
  #scratch = new Int32Array(0);
  #bytes = new Uint8Array(0);

  intern(list: readonly number[]): number {
    if (list.length !== this.#scratch.length) {
      this.#scratch = new Int32Array(list.length);
      this.#bytes = new Uint8Array(this.#scratch.buffer);
    }
    this.#scratch.set(list);
    return this.#table.intern(this.#bytes);
  }
}
