/**
 * The visited set: a hash table over the stored states, with open addressing and linear probing. A
 * free slot is 0. Otherwise its low bits are the state's index + 1, and the bits above them a tag from
 * the low bits of the state's hash. The high bits of the hash select the first slot to probe.
 *
 * The slots are kept in several arrays, so that the set grows in place and beyond the length of one.
 * Probing wraps around within a block of slots, so that threads can rehash different blocks.
 */
import { allocated } from "../../base/memory/byte-table.ts";
import { withCapacity } from "../../base/memory/capacity.ts";
import { hashRow, hashTwo } from "../../base/memory/hash.ts";
import { allocateLike, shared } from "../../base/memory/sharing.ts";

const FIRST_BITS = 10;
/** An array has at most 2^26 slots. */
export const TABLE_BITS = 26;
/** A block has at most 2^16 slots: so many that none fills up by chance. */
const BLOCK_BITS = 16;
/** The maximum load factor, which keeps probe sequences short. */
const MAX_LOAD = 0.65;
/** The number of states per prefetch when the set is rehashed. */
const CHUNK = 1024;

/** Candidate states. Each item holds a packed state, its hash, and its parent. */
export interface CandidateStates {
  readonly items: Int32Array;
  readonly pending: number;
}

/** The first `size` packed states of an array. */
export interface Rows {
  readonly rows: Int32Array;
  readonly size: number;
  readonly layout: { readonly words: number };
}

export interface Slots {
  /** Only the first 2^bits slots are in use. */
  readonly tables: readonly Int32Array[];
  readonly bits: number;
  readonly tableBits: number;
}

export class VisitedSet implements Slots {
  tables: readonly Int32Array[];
  readonly bits: number;
  readonly tableBits: number;
  /** The number of bits of a slot that hold an index, and their mask. */
  readonly rowBits: number;
  readonly rowMask: number;
  /** The masks of a slot's offset in its array, and in its block. */
  readonly inTable: number;
  readonly inBlock: number;
  /** The number of states at which the set has to grow. */
  readonly maxRows: number;
  /** The result of the last prefetch, kept so that the compiler cannot remove its reads. */
  prefetched = 0;

  constructor({ tables, bits, tableBits }: Slots) {
    this.tables = tables;
    this.bits = bits;
    this.tableBits = tableBits;
    this.rowBits = Math.min(bits, 31);
    this.rowMask = -1 >>> (32 - this.rowBits);
    this.inTable = (1 << tableBits) - 1;
    this.inBlock = (1 << Math.min(bits, tableBits, BLOCK_BITS)) - 1;
    this.maxRows = Math.ceil(MAX_LOAD * 2 ** bits);
  }

  static empty(tableBits: number): VisitedSet {
    return new VisitedSet({
      tables: [new Int32Array(1 << FIRST_BITS)],
      bits: FIRST_BITS,
      tableBits,
    });
  }

  /** Returns the memory that growing to hold so many states takes, in bytes. */
  bytesFor(size: number): number {
    const bits = this.#bitsFor(size);
    const isInPlace = this.tables[0]!.length >= 2 ** Math.min(bits, this.tableBits);
    return 4 * (2 ** bits - (isInPlace ? 2 ** this.bits : 0));
  }

  /**
   * Returns a set with room for so many states. It reuses the arrays, and must be rehashed.
   * @throws OutOfMemory
   */
  grownFor(size: number): VisitedSet {
    const { tableBits } = this;
    const bits = this.#bitsFor(size);
    const [first, ...rest] = this.tables as [Int32Array, ...Int32Array[]];
    const length = 2 ** Math.min(bits, tableBits);
    const make = (slots: number): Int32Array =>
      allocateLike(first, Math.min(slots, 2 ** tableBits));
    const tables = [
      first.length < length ? withCapacity(first.length, length, make) : first,
      ...rest,
    ];
    while (tables.length * length < 2 ** bits) tables.push(allocated(() => make(length)));
    return new VisitedSet({ tables, bits, tableBits });
  }

  #bitsFor(size: number): number {
    let { bits } = this;
    while (size >= MAX_LOAD * 2 ** bits) bits++;
    return bits;
  }

  share(): Slots {
    const { bits, tableBits } = this;
    this.tables = this.tables.map((slots) => shared(slots, 2 ** bits));
    return { tables: this.tables, bits, tableBits };
  }

  /** Reads the first slots of many hashes, so that their cache misses overlap. */
  prefetch(numbers: Int32Array, first: number, stride: number, count: number): void {
    // phase: probing
    const { tables, tableBits, inTable } = this;
    const shift = 32 - this.bits;
    const end = first + count * stride;
    let prefetched = 0;
    if (tables.length === 1) {
      const slots = tables[0]!;
      for (let at = first; at < end; at += stride) prefetched |= slots[numbers[at]! >>> shift]!;
    } else
      for (let at = first; at < end; at += stride) {
        const home = numbers[at]! >>> shift;
        prefetched |= tables[home >>> tableBits]![home & inTable]!;
      }
    this.prefetched = prefetched;
  }

  /**
   * Looks up a batch of states, and writes their indices to `numbers`, starting at offset `place`; -1
   * for states that are not stored. A state is found only by comparing it with a row below `size`. So
   * while another thread inserts or rehashes, a stored state may be missed, but no other is found.
   */
  find(
    { rows, size, layout }: Rows,
    { items, pending }: CandidateStates,
    numbers: Int32Array,
    place: number,
  ): void {
    const { tables, tableBits, inTable, inBlock, rowBits, rowMask } = this;
    const { words } = layout;
    const shift = 32 - this.bits;
    this.prefetch(items, words, words + 2, pending);
    for (let at = 0, item = 0; at < pending; at++, item += words + 2) {
      const hash = items[item + words]!;
      const tag = hash << rowBits;
      const slots = tables[(hash >>> shift) >>> tableBits]!;
      let slot = (hash >>> shift) & inTable;
      let found = -1;
      for (let entry = slots[slot]!; entry !== 0; entry = slots[slot]!) {
        const row = (entry & rowMask) - 1;
        if ((entry ^ tag) >>> rowBits === 0 && row < size && row >= 0) {
          let word = 0;
          while (word < words && rows[row * words + word] === items[item + word]) word++;
          if (word === words) {
            found = row;
            break;
          }
        }
        slot = (slot & ~inBlock) | ((slot + 1) & inBlock);
      }
      numbers[place + at] = found;
    }
  }

  /** Rebuilds one of `parts` equal ranges of blocks from the stored states. */
  rehash({ rows, size, layout: { words } }: Rows, part: number, parts: number): void {
    // phase: growing
    const blockBits = 32 - Math.clz32(this.inBlock);
    const blocks = 2 ** (this.bits - blockBits);
    const first = Math.floor((blocks * part) / parts);
    const count = Math.floor((blocks * (part + 1)) / parts) - first;
    for (let block = first; block < first + count; block++) {
      const start = (block << blockBits) & this.inTable;
      this.tables[block >>> (this.tableBits - blockBits)]!.fill(0, start, start + this.inBlock + 1);
    }
    const shift = 32 - this.bits;
    const due = new Int32Array(2 * CHUNK);
    for (let row = 0; row < size;) {
      let taken = 0;
      for (; row < size && taken < CHUNK; row++) {
        const at = row * words;
        const hash = words === 2 ? hashTwo(rows[at]!, rows[at + 1]!) : hashRow(rows, at, words);
        const block = ((hash >>> shift) >>> blockBits) - first;
        due[2 * taken] = hash;
        due[2 * taken + 1] = row;
        // Adds 1 if the block is in range. A branch would often be mispredicted.
        taken += (~block & (block - count)) >>> 31;
      }
      this.#place(due, taken);
    }
  }

  /** Inserts pairs of a hash and an index. The states are distinct, so none are compared. */
  #place(pairs: Int32Array, count: number): void {
    const { tables, tableBits, inTable, inBlock, rowBits } = this;
    const shift = 32 - this.bits;
    this.prefetch(pairs, 0, 2, count);
    for (let at = 0; at < 2 * count; at += 2) {
      const hash = pairs[at]!;
      const slots = tables[(hash >>> shift) >>> tableBits]!;
      let slot = (hash >>> shift) & inTable;
      while (slots[slot] !== 0) slot = (slot & ~inBlock) | ((slot + 1) & inBlock);
      slots[slot] = (hash << rowBits) | (pairs[at + 1]! + 1);
    }
  }
}
