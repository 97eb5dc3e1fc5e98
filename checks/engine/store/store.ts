/**
 * The state store: packed states (rows) in BFS order, their parent pointers, and the visited set
 * that indexes them. It is append-only, except that a change of bit layout rewrites all states.
 *
 * Usually a state enters the visited set as it is appended. In a parallel search the main thread
 * may only append, while all threads fill the visited set later. `YoungStates` then finds
 * duplicates among the states that the set still lacks.
 */
import { assert } from "../../base/assert.ts";
import { resizeArray, withCapacity } from "../../base/memory/capacity.ts";
import type { Sharing } from "../../base/memory/sharing.ts";
import { type Batch, BATCH, SuccessorMark } from "./batch.ts";
import { isSplit, packInto, repackRows, type Layout, type Splitter, unpackInto } from "./layout.ts";
import { copyPacked, hashPacked, isSamePacked } from "./packed.ts";
import { Parents } from "./parents.ts";
import { homeOf, TABLE_BITS, VisitedSet, type CandidateStates, type Slots } from "./visited.ts";
import { MAX_YOUNG, YoungStates } from "./young-states.ts";

const INITIAL_CAPACITY = 1024;
/**
 * The maximum number of stored states. Indices are signed 32-bit integers, and a margin is left so
 * that the end of a range of states cannot overflow.
 */
export const MAX_STORED: number = 2 ** 31 - 2 ** 20;

/** What another thread needs to look up states. */
export interface SharedStore {
  readonly layout: Layout;
  readonly rows: Int32Array;
  readonly slots: Slots;
}

/** Maintains the visited set on behalf of the store, so that several threads can share the work. */
export interface Indexer {
  /**
   * True if the indexer inserts new states into the visited set, some time after they are stored.
   * If false, the store inserts each state at once, and the indexer only rehashes.
   */
  readonly lags: boolean;
  /** Returns an index below which all stored states are in the visited set. */
  horizon(): number;
  /** Blocks until all stored states are in the visited set. */
  complete(): void;
  /**
   * Rebuilds the visited set after it has grown, or the states were repacked. No insertion may be
   * outstanding.
   */
  rehash(): void;
}

/** A reused buffer for a batch of lookups: the index of each state, or -1 if it is not stored. */
const foundRows = new Int32Array(BATCH);
const unfamiliar = new Uint8Array(BATCH);

export class Store {
  layout: Layout;
  rows: Int32Array;
  readonly parents = new Parents();
  size = 0;
  /** The capacity of the arrays, in states. */
  #capacity = 0;
  visited: VisitedSet;
  /**
   * Needed only if stored states have a separate bit field for each channel of an inbox. It splits
   * the id of a node's state and inbox into those fields, and joins them again.
   */
  splitter: Splitter | null = null;
  /**
   * For each state that the latest `insert` has added: 1 if invariants and other state properties
   * must be evaluated in it. It is 0 if the state agrees with an earlier state on all that they
   * read, so that their results are known. Null if that is not tracked, so that all states count as
   * 1.
   */
  unfamiliar: Uint8Array | null = null;
  #indexer: Indexer | null = null;
  /**
   * Finds duplicates among the newest states, which worker threads have yet to insert into the
   * visited set. Null if each state enters that set as soon as it is stored.
   */
  #young: YoungStates | null = null;

  /** @param tableBits log2 of the most slots in one array of the visited set; at least 10. */
  constructor(layout: Layout, tableBits: number = TABLE_BITS) {
    this.layout = layout;
    this.rows = new Int32Array(0);
    this.visited = VisitedSet.empty(tableBits);
    this.#reserve(INITIAL_CAPACITY);
  }

  share(sharing: Sharing): SharedStore {
    this.rows = sharing(this.rows, this.size * this.layout.words);
    return { layout: this.layout, rows: this.rows, slots: this.visited.share(sharing) };
  }

  /**
   * Delegates the upkeep of the visited set to an indexer, or with null takes it back. Call it only
   * while all stored states are in the set.
   */
  setIndexer(indexer: Indexer | null): void {
    this.#indexer = indexer;
    this.#young = indexer?.lags === true ? new YoungStates(this.size) : null;
    this.unfamiliar = this.#young && unfamiliar;
  }

  /** Returns the bytes needed to store `more` additional states, including temporary copies. */
  bytesFor(more: number): number {
    const size = this.size + more;
    // Growing copies the arrays, so all states then count, and not only the new ones.
    const rows = size > this.#capacity ? size : more;
    // A state takes 4 bytes per packed word, and 1 byte for its parent pointer (see `Parents`).
    return rows * (4 * this.layout.words + 1) + this.visited.bytesFor(size);
  }

  /**
   * Inserts the unvisited states of a batch, in order, while fewer than `limit` states are stored.
   * Returns the number of candidates processed: all, unless the limit was reached.
   */
  insert(batch: CandidateStates | Batch, limit: number): number {
    this.#ensureCapacity(batch.pending);
    return this.#young === null
      ? this.#insertAndIndex(batch, limit)
      : this.#appendUnindexed(batch as Batch, limit);
  }

  #insertAndIndex({ items, pending }: CandidateStates, limit: number): number {
    const { words } = this.layout;
    // Each state of the batch takes `words + 2` items: its packed words, its hash, and its parent's
    // index. So the first hash is at index `words`, and the others follow at that stride.
    this.visited.prefetch(items, words, words + 2, pending);

    const { rows, parents } = this;
    const { tables, tableBits, inTable, inBlock, rowBits, rowMask, scale } = this.visited;
    let { size } = this;
    let processed = 0;
    next: for (let item = 0; processed < pending; processed++, item += words + 2) {
      const hash = items[item + words]!;
      // A free slot is 0. A used one holds the state's index + 1 in its low `rowBits` bits, and
      // above them a tag: bits of the hash that rule out most other states without reading them.
      const tag = hash << rowBits;
      const home = homeOf(hash, scale);
      const slots = tables[home >>> tableBits]!;
      let slot = home & inTable;
      for (let entry = slots[slot]!; entry !== 0; entry = slots[slot]!) {
        const hasSameTag = (entry ^ tag) >>> rowBits === 0;
        if (hasSameTag && isSamePacked(rows, ((entry & rowMask) - 1) * words, items, item, words))
          continue next;
        // Probe the next slot, wrapping around within the block: a range of slots that only one
        // thread fills when the set is built in parallel.
        slot = (slot & ~inBlock) | ((slot + 1) & inBlock);
      }

      if (size >= limit) break;
      slots[slot] = tag | (size + 1);
      copyPacked(items, item, rows, size * words, words);
      parents.set(size++, items[item + words + 1]!);
    }

    this.size = size;
    return processed;
  }

  /**
   * Appends the new states of a batch to the store. Other threads add them to the visited set
   * later, so that set may lack the newest states. A state is therefore looked up in the visited
   * set, unless a worker has done so already, and then among the newest states.
   */
  #appendUnindexed(batch: Batch, limit: number): number {
    const indexer = this.#indexer!;
    const young = this.#young!;
    const { items, marks, pending } = batch;
    const { rows, parents, size: first } = this;
    const { words } = this.layout;

    // Duplicates are found in two places: `young` covers the states from index `oldest` on, and the
    // visited set must cover all earlier states. If the set does not cover them yet, wait until it
    // does. A worker may have marked successors as `absent` from the set. Trust those marks only if
    // the set covered the states below `oldest` at that time, and otherwise look them up again.
    const oldest = Math.max(young.first, first + pending - MAX_YOUNG);
    if (indexer.horizon() < oldest) indexer.complete();
    const trustsMarks = batch.horizon >= oldest;
    const horizon = Math.min(indexer.horizon(), trustsMarks ? batch.horizon : first);
    // Writes to `foundRows` from offset 0, and looks up the states with `(mark & skipped) === 0`.
    const skipped = trustsMarks ? SuccessorMark.absent : 0;
    this.visited.find(this, batch, foundRows, 0, skipped, 0);

    let size = first;
    let processed = 0;
    for (let item = 0; processed < pending; processed++, item += words + 2) {
      if (foundRows[processed]! >= 0) continue;
      const newRow = size < limit ? size : -1;
      if (!young.addIfNew(rows, newRow, horizon, items, item, words)) continue;
      if (size >= limit) break;
      copyPacked(items, item, rows, size * words, words);
      unfamiliar[size - first] = Number((marks[processed]! & SuccessorMark.familiar) === 0);
      parents.set(size++, items[item + words + 1]!);
    }

    this.size = size;
    return processed;
  }

  /**
   * Looks up a batch of states, and writes the index of each to `indices`, from `offset` on. A
   * state that is not stored gets -1.
   */
  find(states: CandidateStates, indices: Int32Array, offset: number): void {
    this.#indexer?.complete();
    this.visited.find(this, states, indices, offset);
  }

  /** Returns the index of a state vector; -1 if it is not stored. */
  rowOf(columns: readonly number[]): number {
    const { words, mask } = this.layout;
    const fields = new Int32Array(mask.length);
    if (!isSplit(this.layout)) fields.set(columns);
    else if (!this.splitter!.split(columns, fields)) return -1;
    // No stored state has an id that is too large for its bit field. That includes `mask` itself,
    // since a layout leaves the value with all bits set unused.
    if (fields.some((id, field) => id >= mask[field]!)) return -1;

    const items = new Int32Array(words + 2);
    packInto(items, fields, this.layout);
    items[words] = hashPacked(items, 0, words);
    this.find({ items, pending: 1 }, foundRows, 0);
    return foundRows[0]!;
  }

  /** Unpacks one field of a stored state. */
  read(row: number, column: number): number {
    const { words, word, shift, mask } = this.layout;
    return (this.rows[row * words + word[column]!]! >>> shift[column]!) & mask[column]!;
  }

  /** Unpacks a stored state into its vector of ids. */
  columns(row: number): number[] {
    return this.columnsAt(this.rows, row * this.layout.words);
  }

  /** Unpacks the state at offset `base` of an array into its vector of ids. */
  columnsAt(words: Int32Array, base: number): number[] {
    const { word, shift, mask } = this.layout;
    const fields: number[] = [];
    for (let at = 0; at < word.length; at++)
      fields.push((words[base + word[at]!]! >>> shift[at]!) & mask[at]!);
    return isSplit(this.layout) ? this.splitter!.join(fields) : fields;
  }

  /** Rewrites all states in another bit layout, and rehashes the visited set. */
  repack(layout: Layout): void {
    const { words } = layout;
    this.#indexer?.complete();
    // `withCapacity` at least doubles the old capacity that it is given. Passing half the size lets
    // it fall back, if memory is short, to just the room for the states already stored.
    if (this.size * words > this.rows.length)
      withCapacity(this.size >> 1, this.size, (capacity) => this.#reserve(capacity, words));
    this.#capacity = Math.min(this.#capacity, Math.floor(this.rows.length / words));

    const isSplitting = isSplit(layout) && !isSplit(this.layout);
    const fields = this.layout.word.length;
    const before = this.#lastState(fields);
    repackRows(this.rows, this.size, this.layout, layout, this.splitter);
    this.layout = layout;
    assert(this.size * words <= this.rows.length, "the repacked states fit into their buffer");
    assert(isSplitting || this.#lastState(fields) === before, "repacking changes no state");

    if (this.#young !== null) this.#young.first = this.size;
    this.#rehash();
  }

  /** Prints the first fields of the last state. It has the newest ids, and moves the farthest. */
  #lastState(fields: number): string {
    if (this.size === 0) return "";
    const values = new Int32Array(fields);
    unpackInto(values, this.rows, (this.size - 1) * this.layout.words, this.layout);
    return values.join();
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
    this.#indexer?.complete();
    this.visited = this.visited.grownFor(needed);
    this.#rehash();
  }

  #rehash(): void {
    // Without an indexer, this thread inserts the states from index 0 on, as part 0 of 1.
    if (this.#indexer === null) this.visited.index(this, 0, 0, 1);
    else this.#indexer.rehash();
  }

  #reserve(rows: number, words = this.layout.words): void {
    this.rows = resizeArray(this.rows, this.size * this.layout.words, rows * words);
    this.parents.reserve(rows);
    this.#capacity = rows;
  }
}
