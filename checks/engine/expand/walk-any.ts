/**
 * Generates successors for packed states of any width, directly in the output buffer. It behaves
 * exactly like the two-word version, `walk-two.ts`, and also handles traitors' forged messages.
 */
import { BATCH, FILTER_BITS } from "../store/batch.ts";
import { hashRow } from "../../base/memory/hash.ts";
import { Change, OVERFLOW } from "./row-stepper.ts";
import { COUNTER, entryLength, FAULT, HEADER } from "../store/entries.ts";
import type { Walk, WalkSources } from "./walk.ts";

export class WalkAny implements Walk {
  readonly #sources: WalkSources;

  constructor(sources: WalkSources) {
    this.#sources = sources;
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
    const { lists: memo, store, batch, counts, stepper, pace } = this.#sources;
    const { pool: lists, firstForgeryPlace } = memo;
    const { firsts } = lists;
    const { words, word, shift, mask } = store.layout;
    const base = row * words;
    const places = firsts.length;
    let quiet = true;
    for (let place = 0; place < places; place++) {
      const column = place < firstForgeryPlace ? place : place - firstForgeryPlace;
      const number =
        place < firstForgeryPlace
          ? (store.rows[base + word[column]!]! >>> shift[column]!) & mask[column]!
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
        const flags = pool[at]!;
        const to = batch.pending * (words + 2);
        for (let w = 0; w < words; w++) batch.items[to + w] = store.rows[base + w]!;
        batch.items[to + word[column]!]! += pool[at + 1]! << shift[column]!;
        const entry = at;
        at += entryLength(flags);
        if (flags !== 0) {
          const change = stepper.follow(pool, entry, to, row);
          if (change === Change.overflow) return place + 1;
          if (change === Change.forbidden) continue;
        }
        if (quiet && (flags & FAULT) === 0) quiet = this.#isUnchanged(base, to);
        if (this.#isRecent(to)) continue;
        batch.flags[batch.pending] = flags;
        batch.items[to + words + 1] = row;
        batch.pending++;
        if (batch.pending === BATCH && !pace.flush(row)) return place + 1;
      }
    }
    if (quiet) pace.quiescent(row);
    return places + 1;
  }

  #isUnchanged(base: number, to: number): boolean {
    const { store, batch } = this.#sources;
    const { words } = store.layout;
    for (let w = 0; w < words; w++) if (batch.items[to + w] !== store.rows[base + w]) return false;
    return true;
  }

  /** Whether a successor hits the cache of recent states. Stores its hash, and caches it. */
  #isRecent(to: number): boolean {
    // phase: hashing
    const { store, batch } = this.#sources;
    const { words } = store.layout;
    const { items, filter } = batch;
    const hash = hashRow(items, to, words);
    const at = (hash >>> (32 - FILTER_BITS)) * words;
    // Store the hash even for a recently seen state: unless `isFiltering`, it stays in the batch.
    items[to + words] = hash;
    let w = 0;
    while (w < words && filter[at + w] === items[to + w]) w++;
    if (w === words) return batch.isFiltering;
    for (w = 0; w < words; w++) filter[at + w] = items[to + w]!;
    return false;
  }
}
