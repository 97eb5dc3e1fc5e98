/**
 * A hash table that gives each distinct list of integers a small id, without an object per list.
 */
import { OutOfMemory } from "../errors.ts";
import { allocateOrThrow, growArray } from "./capacity.ts";
import { hashRow } from "./hash.ts";

const MAX_ITEMS = 2 ** 30;

/** The length is mixed in because `hashRow` ignores leading zeros. */
const hashOfPrefix = (buffer: Int32Array, length: number): number =>
  hashRow(buffer, 0, length) ^ Math.imul(length, 0x85ebca77);

/**
 * Interns lists of 32-bit integers: assigns consecutive ids in order of first appearance. All lists
 * are stored in one array.
 */
export class ListInterner {
  #items = new Int32Array(1 << 8);
  /** Offsets into `#items`; list `id` ends where `id + 1` begins. */
  #starts = new Int32Array(1 << 6);
  /** Open-addressing hash table. Each slot holds id + 1 (0 if it is empty), then the hash. */
  #slots = new Int32Array(2 << 6);
  #bits = 6;
  #size = 0;
  #scratch = new Int32Array(1 << 4);

  get size(): number {
    return this.#size;
  }

  /** Returns the id of a list, and adds the list if it is new. @throws OutOfMemory */
  intern(list: readonly number[]): number {
    return this.internPrefix(this.#buffered(list), list.length);
  }

  has(list: readonly number[]): boolean {
    const buffer = this.#buffered(list);
    const hash = hashOfPrefix(buffer, list.length);
    return this.#slots[this.#slotOf(buffer, list.length, hash)] !== 0;
  }

  /** Interns the first `length` items of a buffer. @throws OutOfMemory */
  internPrefix(buffer: Int32Array, length: number): number {
    const hash = hashOfPrefix(buffer, length);
    const slots = this.#slots;
    const slot = this.#slotOf(buffer, length, hash);
    if (slots[slot] !== 0) return slots[slot]! - 1;

    this.#append(buffer, length);
    slots[slot] = this.#size;
    slots[slot + 1] = hash;
    if (this.#size * 5 > 3 << this.#bits) this.#rehash();
    return this.#size - 1;
  }

  lengthOf(id: number): number {
    return this.#starts[id + 1]! - this.#starts[id]!;
  }

  itemOf(id: number, index: number): number {
    return this.#items[this.#starts[id]! + index]!;
  }

  /** Copies a list to the start of a buffer that is long enough. */
  copy(id: number, buffer: Int32Array): void {
    const items = this.#items;
    const start = this.#starts[id]!;
    const end = this.#starts[id + 1]!;
    for (let index = start; index < end; index++) buffer[index - start] = items[index]!;
  }

  /** Returns the items `from..to - 1` of a list, as a view that must not be written to. */
  view(id: number, from: number, to: number): Int32Array {
    return this.#items.subarray(this.#starts[id]! + from, this.#starts[id]! + to);
  }

  #buffered(list: readonly number[]): Int32Array {
    if (list.length > this.#scratch.length) this.#scratch = growArray(this.#scratch, list.length);
    for (let index = 0; index < list.length; index++) this.#scratch[index] = list[index]!;
    return this.#scratch;
  }

  /** Returns the slot that holds a list, or else the empty slot where it belongs. */
  #slotOf(buffer: Int32Array, length: number, hash: number): number {
    const slots = this.#slots;
    let slot = 2 * (hash >>> (32 - this.#bits));
    for (; slots[slot] !== 0; slot = (slot + 2) & (slots.length - 1))
      if (slots[slot + 1] === hash && this.#equals(slots[slot]! - 1, buffer, length)) break;
    return slot;
  }

  #equals(id: number, buffer: Int32Array, length: number): boolean {
    if (this.lengthOf(id) !== length) return false;
    const items = this.#items;
    const start = this.#starts[id]!;
    for (let index = 0; index < length; index++)
      if (items[start + index] !== buffer[index]) return false;
    return true;
  }

  #append(buffer: Int32Array, length: number): void {
    const start = this.#starts[this.#size]!;
    const end = start + length;
    if (end > MAX_ITEMS) throw new OutOfMemory("a table of lists is limited to 4 GiB");
    if (end > this.#items.length) this.#items = growArray(this.#items, end);
    if (this.#size + 2 > this.#starts.length)
      this.#starts = growArray(this.#starts, this.#size + 2);

    const items = this.#items;
    for (let index = 0; index < length; index++) items[start + index] = buffer[index]!;
    this.#starts[++this.#size] = end;
  }

  #rehash(): void {
    const old = this.#slots;
    const slots = allocateOrThrow(() => new Int32Array(2 * old.length));
    this.#slots = slots;
    this.#bits++;
    for (let from = 0; from < old.length; from += 2) {
      if (old[from] === 0) continue;
      let slot = 2 * (old[from + 1]! >>> (32 - this.#bits));
      while (slots[slot] !== 0) slot = (slot + 2) & (slots.length - 1);
      slots[slot] = old[from]!;
      slots[slot + 1] = old[from + 1]!;
    }
  }
}
