/**
 * The state store: packed states (rows) in BFS order, their parent pointers, and the visited set
 * that indexes them. Append-only, except that a change of bit layout rewrites all states.
 */
import { resized, withCapacity } from "../../base/memory/capacity.ts";
import { hashRow } from "../../base/memory/hash.ts";
import { allocateLike, shared } from "../../base/memory/sharing.ts";
import { packInto, repackRows, type Layout } from "./layout.ts";
import { TABLE_BITS, VisitedSet, type CandidateStates, type Slots } from "./visited.ts";

/** Parent pointers form blocks of 64; the first of each block is stored in full, not as a delta. */
const BLOCK_BITS = 6;
const IN_BLOCK = (1 << BLOCK_BITS) - 1;
/** Escape code for a delta that does not fit in a byte: the parent is stored in `#escaped`. */
const ESCAPE = 255;

/**
 * The parent pointers of the BFS tree, -1 for initial states. States are stored in the order in
 * which their parents are expanded, so parent indices ascend, and are delta-encoded in one byte.
 */
export class Parents {
  #steps = new Uint8Array(0);
  #firsts = new Int32Array(0);
  readonly #escaped = new Map<number, number>();
  #last = -1;

  reserve(rows: number): void {
    if (rows <= this.#steps.length) return;
    this.#steps = resized(this.#steps, this.#steps.length, rows);
    this.#firsts = resized(this.#firsts, this.#firsts.length, (rows >> BLOCK_BITS) + 1);
  }

  /** Appends the parent pointer of the next state. States must be set in ascending order. */
  set(row: number, parent: number): void {
    // phase: appending
    const step = parent - this.#last;
    this.#last = parent;
    this.#steps[row] = step;
    if ((row & IN_BLOCK) === 0) this.#firsts[row >> BLOCK_BITS] = parent;
    else if (step >>> 0 >= ESCAPE) this.#setEscaped(row, parent);
  }

  of(row: number): number {
    // phase: other
    let sum = 0;
    for (let at = row; (at & IN_BLOCK) !== 0; at--) {
      const step = this.#steps[at]!;
      if (step === ESCAPE) return sum + this.#escaped.get(at)!;
      sum += step;
    }
    return sum + this.#firsts[row >> BLOCK_BITS]!;
  }

  /** Like `of`, but faster, given the parent of the state before. */
  after(row: number, previous: number): number {
    const step = this.#steps[row]!;
    return step === ESCAPE || (row & IN_BLOCK) === 0 ? this.of(row) : previous + step;
  }

  #setEscaped(row: number, parent: number): void {
    this.#steps[row] = ESCAPE;
    this.#escaped.set(row, parent);
  }

  /** Returns the states on the BFS path to a state, from its initial state to itself. */
  chainTo(row: number): readonly number[] {
    const rows = [];
    for (let at = row; at >= 0; at = this.of(at)) rows.push(at);
    return rows.toReversed();
  }
}

export type { CandidateStates };

const FIRST_ROWS = 1024;
/** States are numbered by signed 32-bit integers; a margin is left for ranges that end after them. */
export const MAX_STORED: number = 2 ** 31 - 2 ** 20;

/** What another thread needs to look up states. */
export interface SharedStore {
  readonly layout: Layout;
  readonly rows: Int32Array;
  readonly slots: Slots;
}

export class Store {
  layout: Layout;
  rows: Int32Array;
  readonly parents = new Parents();
  size = 0;
  /** The capacity of the arrays, in states. */
  #capacity = 0;
  visited: VisitedSet;
  /** Rebuilds the visited set on several threads, or returns false. */
  rehashInParts: (() => boolean) | null = null;

  /** @param tableBits the size of one array of the visited set; at least 10. */
  constructor(layout: Layout, tableBits: number = TABLE_BITS) {
    this.layout = layout;
    this.rows = new Int32Array(0);
    this.visited = VisitedSet.empty(tableBits);
    this.#reserve(FIRST_ROWS);
  }

  share(): SharedStore {
    this.rows = shared(this.rows, this.size * this.layout.words);
    return { layout: this.layout, rows: this.rows, slots: this.visited.share() };
  }

  /** Returns the bytes needed to store `more` additional states, including temporary copies. */
  bytesFor(more: number): number {
    const size = this.size + more;
    const rows = size > this.#capacity ? size : more;
    return rows * (4 * this.layout.words + 1) + this.visited.bytesFor(size);
  }

  /**
   * Inserts the unvisited states of a batch, in order, while fewer than `limit` states are stored.
   * Returns the number of candidates processed: all, unless the limit was reached.
   */
  insert(arrivals: CandidateStates, limit: number): number {
    const { items, pending } = arrivals;
    const { words } = this.layout;
    this.#ensureCapacity(pending);
    this.visited.prefetch(items, words, words + 2, pending);
    return words === 2 ? this.#insertTwo(arrivals, limit) : this.#insertAny(arrivals, limit);
  }

  #insertTwo({ items, pending }: CandidateStates, limit: number): number {
    // phase: probing
    const { rows, parents } = this;
    const { tables, tableBits, inTable, inBlock, rowBits, rowMask } = this.visited;
    const shift = 32 - this.visited.bits;
    let size = this.size;
    let done = 0;
    next: for (; done < pending; done++) {
      const item = 4 * done;
      const first = items[item]!;
      const second = items[item + 1]!;
      const hash = items[item + 2]!;
      const tag = hash << rowBits;
      const slots = tables[(hash >>> shift) >>> tableBits]!;
      let slot = (hash >>> shift) & inTable;
      for (let entry = slots[slot]!; entry !== 0; entry = slots[slot]!) {
        if ((entry ^ tag) >>> rowBits === 0) {
          const row = 2 * ((entry & rowMask) - 1);
          if (rows[row] === first && rows[row + 1] === second) continue next;
        }
        slot = (slot & ~inBlock) | ((slot + 1) & inBlock);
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

  #insertAny({ items, pending }: CandidateStates, limit: number): number {
    const { rows, parents } = this;
    const { words } = this.layout;
    const { tables, tableBits, inTable, inBlock, rowBits, rowMask } = this.visited;
    const shift = 32 - this.visited.bits;
    let done = 0;
    next: for (; done < pending; done++) {
      const item = done * (words + 2);
      const hash = items[item + words]!;
      const tag = hash << rowBits;
      const slots = tables[(hash >>> shift) >>> tableBits]!;
      let slot = (hash >>> shift) & inTable;
      for (let entry = slots[slot]!; entry !== 0; entry = slots[slot]!) {
        if ((entry ^ tag) >>> rowBits === 0) {
          const row = ((entry & rowMask) - 1) * words;
          let word = 0;
          while (word < words && rows[row + word] === items[item + word]) word++;
          if (word === words) continue next;
        }
        slot = (slot & ~inBlock) | ((slot + 1) & inBlock);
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

  /** Returns the index of a state vector; -1 if it is not stored. */
  rowOf(columns: readonly number[]): number {
    const { words, mask } = this.layout;
    if (columns.some((number, column) => number >= mask[column]!)) return -1;
    const items = new Int32Array(words + 2);
    packInto(items, columns, this.layout);
    items[words] = hashRow(items, 0, words);
    const found = new Int32Array(1);
    this.visited.find(this, { items, pending: 1 }, found, 0);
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
      withCapacity(this.size >> 1, this.size, (wanted) => {
        const capacity = Math.min(wanted, this.#capacity);
        this.rows = allocateLike(from, capacity * layout.words);
        this.#capacity = capacity;
      });
    repackRows(from, this.layout, this.rows, layout, this.size);
    this.layout = layout;
    this.#rehash();
  }

  /**
   * Ensures capacity for `count` more states. Called before inserting: probing would never end in a
   * full hash table.
   */
  #ensureCapacity(count: number): void {
    const needed = this.size + count;
    if (needed > this.#capacity)
      withCapacity(this.#capacity, needed, (capacity) => {
        this.#reserve(Math.min(capacity, Math.max(needed, MAX_STORED)));
      });
    if (needed < this.visited.maxRows) return;
    this.visited = this.visited.grownFor(needed);
    this.#rehash();
  }

  #rehash(): void {
    if (this.rehashInParts?.() !== true) this.visited.rehash(this, 0, 1);
  }

  #reserve(rows: number): void {
    const { words } = this.layout;
    this.rows = resized(this.rows, this.size * words, rows * words);
    this.parents.reserve(rows);
    this.#capacity = rows;
  }
}
