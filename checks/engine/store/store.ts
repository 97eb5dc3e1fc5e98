/**
 * The state store: packed states (rows) in BFS order, their parent pointers, and the visited set
 * that indexes them. Append-only, except that a change of bit layout rewrites all states.
 */
import { OutOfMemory } from "../../base/errors.ts";
import { hashRow, hashTwo } from "../../base/memory/hash.ts";
import { packInto, repackRows, type Layout } from "./layout.ts";
import { Parents } from "./parents.ts";
import { allocated } from "../../base/memory/byte-table.ts";
import { resized, withCapacity } from "../../base/memory/capacity.ts";

const FIRST_BITS = 10;
/**
 * The visited set has at most 2^30 slots: hashes have 32 bits, and a slot needs some for its tag.
 */
const MAX_BITS = 30;
/** The number of states per prefetch when the visited set is rehashed. */
const CHUNK = 1024;
/**
 * Maximum load factor of the visited set: probe sequences stay short, and always end at a free
 * slot.
 */
const MAX_LOAD = 0.65;

const maxRows = (bits: number): number => MAX_LOAD * 2 ** bits;

/** Candidate states for insertion. Each item holds a packed state, its hash, and its parent. */
export interface Arrivals {
  readonly items: Int32Array;
  readonly pending: number;
}

export class Store {
  layout: Layout;
  rows: Int32Array;
  readonly parents = new Parents();
  size = 0;
  /** The capacity of the arrays, in states. */
  #capacity = 0;
  /** The result of the last prefetch, kept so that the compiler cannot remove its reads. */
  prefetched = 0;
  /**
   * The visited set: a hash table with open addressing and linear probing. A free slot is 0.
   * Otherwise its low bits are the state index + 1, and the bits above them a tag from the low bits
   * of the state's hash; the hash's high bits select the first slot to probe. Only the first 2^bits
   * slots of the array are in use.
   */
  #slots = new Int32Array(1 << FIRST_BITS);
  #bits = FIRST_BITS;
  /** The number of states at which the visited set has to grow. */
  #maxRows = maxRows(FIRST_BITS);
  readonly #hashes = new Int32Array(CHUNK);

  constructor(layout: Layout) {
    this.layout = layout;
    this.rows = new Int32Array(0);
    this.#reserve(CHUNK);
  }

  /** Returns the bytes needed to store `more` additional states, including temporary copies. */
  bytesFor(more: number): number {
    const size = this.size + more;
    const rows = size > this.#capacity ? size : more;
    const slots = 2 ** this.#bitsFor(size);
    return rows * (4 * this.layout.words + 1) + (slots > 2 ** this.#bits ? 4 * slots : 0);
  }

  /**
   * Inserts the unvisited states of a batch, in order, while fewer than `limit` states are stored.
   * Returns the number of candidates processed: all, unless the limit was reached.
   */
  insert(arrivals: Arrivals, limit: number): number {
    const { items, pending } = arrivals;
    const { words } = this.layout;
    this.#ensureCapacity(pending);
    this.#prefetch(items, words, words + 2, pending);
    return words === 2 ? this.#insertTwo(arrivals, limit) : this.#insertAny(arrivals, limit);
  }

  /** Reads the hash slots of a whole batch, so that their cache misses overlap. */
  #prefetch(numbers: Int32Array, first: number, stride: number, count: number): void {
    // phase: probing
    const slots = this.#slots;
    const shift = 32 - this.#bits;
    let prefetched = 0;
    const end = first + count * stride;
    for (let at = first; at < end; at += stride) prefetched |= slots[numbers[at]! >>> shift]!;
    this.prefetched = prefetched;
  }

  #insertTwo({ items, pending }: Arrivals, limit: number): number {
    const { rows, parents } = this;
    const slots = this.#slots;
    const bits = this.#bits;
    const shift = 32 - bits;
    const mask = (1 << bits) - 1;
    let size = this.size;
    let done = 0;
    next: for (; done < pending; done++) {
      const item = 4 * done;
      const first = items[item]!;
      const second = items[item + 1]!;
      const hash = items[item + 2]!;
      const tag = hash << bits;
      let slot = hash >>> shift;
      for (let entry = slots[slot]!; entry !== 0; entry = slots[slot]!) {
        if ((entry ^ tag) >>> bits === 0) {
          const row = 2 * ((entry & mask) - 1);
          if (rows[row] === first && rows[row + 1] === second) continue next;
        }
        slot = (slot + 1) & mask;
      }
      // phase: appending
      if (size >= limit) break;
      slots[slot] = tag | (size + 1);
      rows[2 * size] = first;
      rows[2 * size + 1] = second;
      parents.set(size++, items[item + 3]!);
    }
    this.size = size;
    // phase: probing
    return done;
  }

  #insertAny({ items, pending }: Arrivals, limit: number): number {
    const { rows, parents } = this;
    const { words } = this.layout;
    const slots = this.#slots;
    const bits = this.#bits;
    const shift = 32 - bits;
    const mask = (1 << bits) - 1;
    let done = 0;
    next: for (; done < pending; done++) {
      const item = done * (words + 2);
      const hash = items[item + words]!;
      const tag = hash << bits;
      let slot = hash >>> shift;
      for (let entry = slots[slot]!; entry !== 0; entry = slots[slot]!) {
        if ((entry ^ tag) >>> bits === 0) {
          const row = ((entry & mask) - 1) * words;
          let word = 0;
          while (word < words && rows[row + word] === items[item + word]) word++;
          if (word === words) continue next;
        }
        slot = (slot + 1) & mask;
      }
      // phase: appending
      if (this.size >= limit) break;
      slots[slot] = tag | (this.size + 1);
      const row = this.size * words;
      for (let word = 0; word < words; word++) rows[row + word] = items[item + word]!;
      parents.set(this.size++, items[item + words + 1]!);
    }
    return done;
  }

  /**
   * Looks up a batch of states in the visited set, and writes their indices to `numbers`, starting
   * at offset `place`; -1 for states that are not stored.
   */
  find({ items, pending }: Arrivals, numbers: Int32Array, place: number): void {
    const { rows } = this;
    const { words } = this.layout;
    const slots = this.#slots;
    const bits = this.#bits;
    const shift = 32 - bits;
    const mask = (1 << bits) - 1;
    this.#prefetch(items, words, words + 2, pending);
    for (let at = 0; at < pending; at++) {
      const item = at * (words + 2);
      const hash = items[item + words]!;
      const tag = hash << bits;
      let slot = hash >>> shift;
      let found = -1;
      for (let entry = slots[slot]!; entry !== 0 && found < 0; entry = slots[slot]!) {
        if ((entry ^ tag) >>> bits === 0) {
          const row = (entry & mask) - 1;
          let word = 0;
          while (word < words && rows[row * words + word] === items[item + word]) word++;
          if (word === words) found = row;
        }
        slot = (slot + 1) & mask;
      }
      numbers[place + at] = found;
    }
  }

  /** Returns the index of a state vector; -1 if it is not stored. */
  rowOf(columns: readonly number[]): number {
    const { words, mask } = this.layout;
    if (columns.some((number, column) => number >= mask[column]!)) return -1;
    const items = new Int32Array(words + 2);
    packInto(items, columns, this.layout);
    items[words] = hashRow(items, 0, words);
    const found = new Int32Array(1);
    this.find({ items, pending: 1 }, found, 0);
    return found[0]!;
  }

  /** Unpacks one component of a stored state vector. */
  read(row: number, column: number): number {
    // phase: other
    const { words, word, shift, mask } = this.layout;
    return (this.rows[row * words + word[column]!]! >>> shift[column]!) & mask[column]!;
  }

  /** Unpacks all components of a stored state vector. */
  columns(row: number): number[] {
    const columns: number[] = [];
    while (columns.length < this.layout.word.length) columns.push(this.read(row, columns.length));
    return columns;
  }

  /** Rewrites all states in another bit layout, and rehashes the visited set. */
  repack(layout: Layout): void {
    // phase: growing
    const from = this.rows;
    if (layout.words !== this.layout.words)
      this.rows = allocated(() => new Int32Array(this.#capacity * layout.words));
    repackRows(from, this.layout, this.rows, layout, this.size);
    this.layout = layout;
    this.#rebuild(this.#bits);
  }

  #bitsFor(rows: number): number {
    let bits = this.#bits;
    while (rows >= maxRows(bits)) bits++;
    return bits;
  }

  /**
   * Ensures capacity for `count` more states. Called before inserting: probing would never end in a
   * full hash table.
   */
  #ensureCapacity(count: number): void {
    const needed = this.size + count;
    if (needed > this.#capacity)
      withCapacity(this.#capacity, needed, (capacity) => {
        this.#reserve(capacity);
      });
    if (needed >= this.#maxRows) this.#rebuild(this.#bitsFor(needed));
  }

  #reserve(rows: number): void {
    const { words } = this.layout;
    this.rows = resized(this.rows, this.size * words, rows * words);
    this.parents.reserve(rows);
    this.#capacity = rows;
  }

  #rebuild(bits: number): void {
    if (bits > MAX_BITS) throw new OutOfMemory(`the visited set is limited to 2^${MAX_BITS} slots`);
    const { length } = this.#slots;
    if (2 ** bits > length)
      this.#slots = withCapacity(length, 2 ** bits, (capacity) => new Int32Array(capacity));
    else this.#slots.fill(0, 0, 2 ** this.#bits);
    this.#bits = bits;
    this.#maxRows = maxRows(bits);
    for (let from = 0; from < this.size; from += CHUNK)
      this.#place(from, Math.min(CHUNK, this.size - from));
  }

  /** Rehashes stored states into the visited set. They are distinct, so none are compared. */
  #place(from: number, count: number): void {
    const { rows } = this;
    const { words } = this.layout;
    const hashes = this.#hashes;
    for (let i = 0; i < count; i++) {
      const at = (from + i) * words;
      hashes[i] = words === 2 ? hashTwo(rows[at]!, rows[at + 1]!) : hashRow(rows, at, words);
    }
    this.#prefetch(hashes, 0, 1, count);
    const slots = this.#slots;
    const shift = 32 - this.#bits;
    const mask = (1 << this.#bits) - 1;
    for (let i = 0; i < count; i++) {
      let slot = hashes[i]! >>> shift;
      while (slots[slot] !== 0) slot = (slot + 1) & mask;
      slots[slot] = (hashes[i]! << this.#bits) | (from + i + 1);
    }
  }
}
