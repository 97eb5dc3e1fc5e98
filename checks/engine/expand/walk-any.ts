/**
 * Generates successors for packed states of any width, directly in the output buffer. It behaves
 * exactly like the two-word version, `walk-two.ts`, and also handles traitors' forged messages.
 */
import { BATCH } from "../store/batch.ts";
import { hashRow } from "../../base/memory/hash.ts";
import { FORBIDDEN } from "../memos/gate-memo.ts";
import { Change, OVERFLOW } from "./stepper.ts";
import { COUNTER, entryLength, FAULT, GATE, GATED, HEADER } from "../store/entries.ts";
import type { Walk, WalkSources } from "./walk.ts";

export class WalkAny implements Walk {
  readonly #sources: WalkSources;
  /** The packed state that is being expanded; it has at most one word for each component. */
  readonly #parent: Int32Array;

  constructor(sources: WalkSources) {
    this.#sources = sources;
    this.#parent = new Int32Array(sources.store.layout.word.length);
  }

  rows(from: number, to: number): number {
    // phase: successors
    const { lists, counts, stepper, pace } = this.#sources;
    for (let row = from; row < to; row++) {
      stepper.begin(row);
      const walked = this.#row(row);
      if (walked <= lists.pool.firsts.length) return stepper.abandon(row, walked);
      if (counts.passed > 0) counts.countPasses();
      if (pace.shouldPause) return row + 1;
    }
    return to;
  }

  /**
   * Generates a state's successors from the memoised transitions of each state component. Returns
   * the number of transition lists begun if it was interrupted, or their total plus one if it
   * finished.
   */
  #row(row: number): number {
    const { lists: memo, gates, store, batch, counts, stepper, pace } = this.#sources;
    const { pool: lists, firstForgeryPlace } = memo;
    const { firsts } = lists;
    const { words, word, shift, mask } = store.layout;
    const { items, dropsLoops } = batch;
    const parent = this.#parent;
    const places = firsts.length;
    const now = store.read(row, word.length - 2);
    for (let w = 0; w < words; w++) parent[w] = store.rows[row * words + w]!;
    let quiet = true;
    for (let place = 0; place < places; place++) {
      const column = place < firstForgeryPlace ? place : place - firstForgeryPlace;
      const number =
        place < firstForgeryPlace
          ? (parent[word[column]!]! >>> shift[column]!) & mask[column]!
          : stepper.forgeryListNumber(place, row);
      let at = lists.starts[firsts[place]! + number]!;
      if (at < 0) {
        at = stepper.list(place, number, row);
        if (at === OVERFLOW || (stepper.isPollDue() && pace.isInterrupted())) return place;
      }
      const pool = lists.words;
      counts.rows[pool[at + COUNTER]!]!++;
      const end = pool[at + 1]!;
      batch.generated += pool[at]!;
      for (at += HEADER; at < end;) {
        const entry = at;
        const flags = pool[entry]!;
        at += entryLength(flags);
        if ((flags & GATED) !== 0 && gates.get(now, pool[entry + GATE]!) === FORBIDDEN) continue;
        const to = batch.pending * (words + 2);
        for (let w = 0; w < words; w++) items[to + w] = parent[w]!;
        items[to + word[column]!]! += pool[entry + 1]! << shift[column]!;
        if (flags !== 0) {
          const change = stepper.follow(pool, entry, to, row);
          if (change === Change.overflow) return place + 1;
          if (change === Change.forbidden) continue;
        }
        const isLoop = flags !== 0 && isSame(parent, 0, items, to, words);
        if (isLoop && dropsLoops) continue;
        if (!isLoop && (flags & FAULT) === 0) quiet = false;
        const isRecent = this.#isRecent(to, words);
        if (isRecent && batch.isFiltering) continue;
        batch.flags[batch.pending] = flags;
        batch.isRecent[batch.pending] = isRecent ? 1 : 0;
        items[to + words + 1] = row;
        batch.pending++;
        if (batch.pending === BATCH && !pace.flush(row)) return place + 1;
      }
    }
    if (quiet) pace.quiescent(row);
    return places + 1;
  }

  /** Whether a successor hits the cache of recent states. Stores its hash, and caches it. */
  #isRecent(to: number, words: number): boolean {
    // phase: hashing
    const { items, filter, filterBits } = this.#sources.batch;
    const hash = hashRow(items, to, words);
    const at = (hash >>> (32 - filterBits)) * words;
    // Store the hash even for a recently seen state: unless `isFiltering`, it stays in the batch.
    items[to + words] = hash;
    if (isSame(filter, at, items, to, words)) return true;
    for (let w = 0; w < words; w++) filter[at + w] = items[to + w]!;
    return false;
  }
}

/** Whether the packed states at two offsets are equal. */
const isSame = (
  one: Int32Array,
  at: number,
  other: Int32Array,
  to: number,
  words: number,
): boolean => {
  let differs = 0;
  for (let w = 0; w < words; w++) differs |= one[at + w]! ^ other[to + w]!;
  return differs === 0;
};
