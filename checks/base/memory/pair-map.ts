import { allocated } from "./byte-table.ts";
import { allocateLike, type Sharing } from "./sharing.ts";

/**
 * A hash map from pairs of non-negative integers to an integer, in one typed array. Other threads may
 * `get` while one inserts: a word that they do not see yet is zero, which makes the entry a miss.
 */
export class PairMap {
  /** Three words per entry: first key, second key and value, each plus 1. */
  #slots: Int32Array;
  #bits: number;
  #size = 0;

  /** @param slots the result of `share`, to read another thread's map. */
  constructor(slots: Int32Array = new Int32Array(3 << 6)) {
    this.#slots = slots;
    this.#bits = 31 - Math.clz32(slots.length / 3);
  }

  /** The value stored for a pair of keys, or -1 if there is none. */
  get(first: number, second: number): number {
    const at = this.#find(first, second);
    return at < 0 ? -1 : (this.#slots[at + 2]! - 1) | 0;
  }

  set(first: number, second: number, value: number): void {
    const at = this.#find(first, second);
    if (at < 0) this.#add(~at, first, second, value);
    else this.#slots[at + 2] = value + 1;
  }

  /** Get or insert: returns the value stored for the pair, storing `fresh` if there is none. */
  intern(first: number, second: number, fresh: number): number {
    const at = this.#find(first, second);
    if (at >= 0) return (this.#slots[at + 2]! - 1) | 0;
    this.#add(~at, first, second, fresh);
    return fresh;
  }

  /** No other thread may read the map meanwhile. */
  clear(): void {
    this.#slots.fill(0);
    this.#size = 0;
  }

  *keys(): Generator<readonly [number, number]> {
    const slots = this.#slots;
    for (let at = 0; at < slots.length; at += 3)
      if (slots[at] !== 0) yield [slots[at]! - 1, slots[at + 1]! - 1];
  }

  share(sharing: Sharing): Int32Array {
    return (this.#slots = sharing(this.#slots));
  }

  /** Returns the offset of a pair's entry, or else the bitwise complement of a free one's. */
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
      if (key === 0) return ~at;
      if (key === first + 1 && slots[at + 1] === ((second + 1) | 0)) return at;
      slot = (slot + 1) & mask;
    }
  }

  #add(free: number, first: number, second: number, value: number): void {
    let at = free;
    if (++this.#size * 5 > 3 << this.#bits) {
      this.#grow();
      at = ~this.#find(first, second);
    }
    this.#slots[at] = first + 1;
    this.#slots[at + 1] = second + 1;
    this.#slots[at + 2] = value + 1;
  }

  #grow(): void {
    const old = this.#slots;
    this.#slots = allocated(() => allocateLike(old, 2 * old.length));
    this.#bits++;
    for (let at = 0; at < old.length; at += 3) {
      if (old[at] === 0) continue;
      const to = ~this.#find(old[at]! - 1, (old[at + 1]! - 1) | 0);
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
