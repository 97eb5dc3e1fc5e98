/**
 * Interns byte strings: equal bytes get the same id, and ids count up from 0. All bytes are stored
 * in one array, since a JavaScript `Map` is limited to 2^24 entries and allocates an object for
 * each.
 */
import { OutOfMemory } from "../errors.ts";
import { allocateLike, type Numbers } from "./sharing.ts";

export class ByteTable {
  #bytes = new Uint8Array(1 << 10);
  /** Offsets into `#bytes`; string `id` ends where `id + 1` begins. */
  #starts = new Uint32Array(1 << 6);
  /** Open-addressing hash table. Each slot holds id + 1, or 0 if it is empty. */
  #slots = new Int32Array(1 << 7);
  #bits = 7;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** Memory used by the table's arrays, in bytes. */
  get bytes(): number {
    return this.#bytes.byteLength + this.#starts.byteLength + this.#slots.byteLength;
  }

  /** The intern id of a range of bytes, which is copied if it is new. @throws OutOfMemory */
  intern(key: Uint8Array, from = 0, to = key.length): number {
    const mask = (1 << this.#bits) - 1;
    let slot = hashBytes(key, from, to) >>> (32 - this.#bits);
    for (;;) {
      const entry = this.#slots[slot]!;
      if (entry === 0) break;
      if (this.#equals(entry - 1, key, from, to)) return entry - 1;
      slot = (slot + 1) & mask;
    }
    this.#slots[slot] = this.#append(key, from, to) + 1;
    if (this.#size * 5 > 3 << this.#bits) this.#rehash();
    return this.#size - 1;
  }

  /** The bytes of an id, as a view that is valid until the next `intern`. */
  get(id: number): Uint8Array {
    return this.#bytes.subarray(this.#starts[id], this.#starts[id + 1]);
  }

  lengthOf(id: number): number {
    return this.#starts[id + 1]! - this.#starts[id]!;
  }

  /** Copies the bytes of an id into a buffer that is long enough. Returns where they end. */
  copy(id: number, buffer: Uint8Array, at: number): number {
    return copyBytes(this.#bytes, this.#starts[id]!, this.#starts[id + 1]!, buffer, at);
  }

  /** Compares two interned strings lexicographically; a prefix sorts first. */
  compare(a: number, b: number): number {
    const bytes = this.#bytes;
    const starts = this.#starts;
    let one = starts[a]!;
    let other = starts[b]!;
    for (; one < starts[a + 1]! && other < starts[b + 1]!; one++, other++)
      if (bytes[one] !== bytes[other]) return bytes[one]! - bytes[other]!;
    return starts[a + 1]! - one - (starts[b + 1]! - other);
  }

  #equals(id: number, key: Uint8Array, from: number, to: number): boolean {
    const bytes = this.#bytes;
    const shift = this.#starts[id]! - from;
    if (this.#starts[id + 1]! - shift !== to) return false;
    for (let at = from; at < to; at++) if (bytes[shift + at] !== key[at]) return false;
    return true;
  }

  #append(key: Uint8Array, from: number, to: number): number {
    const start = this.#starts[this.#size]!;
    const end = start + to - from;
    if (end > 0xffff_ffff) throw new OutOfMemory("a table of bytes is limited to 4 GiB");
    if (end > this.#bytes.length) this.#bytes = grown(this.#bytes, end);
    copyBytes(key, from, to, this.#bytes, start);
    if (this.#size + 2 > this.#starts.length) this.#starts = grown(this.#starts, this.#size + 2);
    this.#starts[this.#size + 1] = end;
    return this.#size++;
  }

  #rehash(): void {
    this.#bits++;
    this.#slots = new Int32Array(1 << this.#bits);
    const mask = (1 << this.#bits) - 1;
    for (let id = 0; id < this.#size; id++) {
      const hash = hashBytes(this.#bytes, this.#starts[id]!, this.#starts[id + 1]!);
      let slot = hash >>> (32 - this.#bits);
      while (this.#slots[slot] !== 0) slot = (slot + 1) & mask;
      this.#slots[slot] = id + 1;
    }
  }
}

/** For the few bytes of a state, a loop is faster than `set` of a `subarray`. */
const copyBytes = (bytes: Uint8Array, from: number, to: number, into: Uint8Array, at: number) => {
  for (let next = from; next < to; next++) into[at++] = bytes[next]!;
  return at;
};

const hashBytes = (bytes: Uint8Array, from: number, to: number): number => {
  let hash = to - from;
  for (let at = from; at < to; at++) {
    hash = Math.imul(hash ^ bytes[at]!, 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  hash = Math.imul(hash, 0x85ebca77);
  return hash ^ (hash >>> 13);
};

/**
 * Grows a typed array: returns a copy of at least `length` elements and at least double the size.
 * @throws OutOfMemory
 */
export const grown = <T extends Numbers>(numbers: T, length: number, fill = 0): T => {
  const capacity = Math.max(length, 2 * numbers.length);
  const copy = allocated(() => allocateLike(numbers, capacity));
  copy.set(numbers);
  if (fill !== 0) copy.fill(fill, numbers.length);
  return copy;
};

/** Runs `make`, which only allocates typed arrays, and converts a failure to `OutOfMemory`. */
export const allocated = <T>(make: () => T): T => {
  try {
    return make();
  } catch (error) {
    throw new OutOfMemory(error instanceof Error ? error.message : String(error));
  }
};
