import { allocated } from "./byte-table.ts";

/** A hash map from pairs of non-negative integers to an integer, in one typed array. */
export class PairMap {
  /** Three words per entry: first key + 1 (0 if the slot is empty), second key, value. */
  #slots = new Int32Array(0);
  #bits = 0;
  #size = 0;

  constructor(bits = 6) {
    this.#allocate(bits);
  }

  /** The value stored for a pair of keys, or -1 if there is none. */
  get(first: number, second: number): number {
    const slots = this.#slots;
    const at = this.#find(first, second);
    return slots[at] === 0 ? -1 : slots[at + 2]!;
  }

  set(first: number, second: number, value: number): void {
    let at = this.#find(first, second);
    if (this.#slots[at] === 0) {
      if (++this.#size * 5 > 3 << this.#bits) {
        this.#grow();
        at = this.#find(first, second);
      }
      this.#slots[at] = first + 1;
      this.#slots[at + 1] = second;
    }
    this.#slots[at + 2] = value;
  }

  /** Get or insert: returns the value stored for the pair, storing `fresh` if there is none. */
  intern(first: number, second: number, fresh: number): number {
    const at = this.#find(first, second);
    if (this.#slots[at] !== 0) return this.#slots[at + 2]!;
    this.set(first, second, fresh);
    return fresh;
  }

  *keys(): Generator<readonly [number, number]> {
    const slots = this.#slots;
    for (let at = 0; at < slots.length; at += 3)
      if (slots[at] !== 0) yield [slots[at]! - 1, slots[at + 1]!];
  }

  #find(first: number, second: number): number {
    const slots = this.#slots;
    const mask = (1 << this.#bits) - 1;
    let hash = Math.imul(first, 0x9e3779b1);
    hash = Math.imul(hash ^ (hash >>> 15) ^ second, 0x85ebca77);
    hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae3d);
    let slot = hash >>> (32 - this.#bits);
    for (;;) {
      const at = slot * 3;
      const key = slots[at];
      if (key === 0 || (key === first + 1 && slots[at + 1] === second)) return at;
      slot = (slot + 1) & mask;
    }
  }

  #allocate(bits: number): void {
    this.#bits = bits;
    this.#slots = allocated(() => new Int32Array(3 * 2 ** bits));
  }

  #grow(): void {
    const old = this.#slots;
    this.#allocate(this.#bits + 1);
    for (let at = 0; at < old.length; at += 3) {
      if (old[at] === 0) continue;
      const to = this.#find(old[at]! - 1, old[at + 1]!);
      for (let word = 0; word < 3; word++) this.#slots[to + word] = old[at + word]!;
    }
  }
}

/** Memoises a predicate of two non-negative integers. */
export const memoisedTest = (
  test: (first: number, second: number) => boolean,
): ((first: number, second: number) => boolean) => {
  const results = new PairMap();
  return (first, second) => {
    const known = results.get(first, second);
    if (known >= 0) return known === 1;
    const result = test(first, second);
    results.set(first, second, result ? 1 : 0);
    return result;
  };
};
