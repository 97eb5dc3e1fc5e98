/**
 * The inner loop for states that pack into two 32-bit words, as those of nearly all models do. Both
 * words stay in local variables; helper functions would force them through memory, so the loop is
 * deliberately long. It behaves exactly like `walk-any.ts`.
 */
import { BATCH, FILTER_BITS } from "../store/batch.ts";
import { hashTwo } from "../../base/memory/hash.ts";
import { Change, OVERFLOW } from "./row-stepper.ts";
import { COUNTER, entryLength, FAULT, HEADER } from "../store/entries.ts";
import type { Walk, WalkSources } from "./walk.ts";

export class WalkTwo implements Walk {
  readonly #sources: WalkSources;

  constructor(sources: WalkSources) {
    this.#sources = sources;
  }

  rows(from: number, to: number): number {
    // phase: successors
    const { store, batch, counts, stepper, pace } = this.#sources;
    const { firsts } = this.#sources.lists.pool;
    const { word, shift, mask } = store.layout;
    const { items, filter, isFiltering, flags: entryFlags } = batch;
    let { starts, words: pool } = this.#sources.lists.pool;
    for (let row = from; row < to; row++) {
      stepper.begin(row);
      const w0 = store.rows[2 * row]!;
      const w1 = store.rows[2 * row + 1]!;
      let { pending } = batch;
      let quiet = true;
      let counted = 0;
      for (let node = 0; node < firsts.length; node++) {
        const nodeShift = shift[node]!;
        const inFirst = word[node] === 0;
        const cell = ((inFirst ? w0 : w1) >>> nodeShift) & mask[node]!;
        let at = starts[firsts[node]! + cell]!;
        if (at < 0) {
          at = stepper.list(node, cell, row);
          ({ starts, words: pool } = this.#sources.lists.pool);
          batch.save(pending, counted);
          counted = 0;
          if (at === OVERFLOW || (stepper.isPollDue() && pace.isInterrupted()))
            return stepper.abandon(row, node);
        }
        counts.rows[pool[at + COUNTER]!]!++;
        const end = pool[at + 1]!;
        counted += pool[at]!;
        for (at += HEADER; at < end;) {
          const flags = pool[at]!;
          const delta = pool[at + 1]! << nodeShift;
          let n0 = inFirst ? (w0 + delta) | 0 : w0;
          let n1 = inFirst ? w1 : (w1 + delta) | 0;
          const entry = at;
          at += entryLength(flags);
          if (flags !== 0) {
            items[4 * pending] = n0;
            items[4 * pending + 1] = n1;
            const change = stepper.follow(pool, entry, 4 * pending, row);
            if (change === Change.overflow) return stepper.abandon(row, node + 1);
            if (change === Change.forbidden) continue;
            n0 = items[4 * pending]!;
            n1 = items[4 * pending + 1]!;
          }
          if (quiet && (flags & FAULT) === 0) quiet = n0 === w0 && n1 === w1;
          // phase: hashing
          const hash = hashTwo(n0, n1);
          const recent = (hash >>> (32 - FILTER_BITS)) << 1;
          if (!isFiltering) entryFlags[pending] = flags;
          else if (filter[recent] === n0 && filter[recent + 1] === n1) continue;
          // phase: successors
          const to = 4 * pending++;
          items[to] = filter[recent] = n0;
          items[to + 1] = filter[recent + 1] = n1;
          items[to + 2] = hash;
          items[to + 3] = row;
          if (pending < BATCH) continue;
          batch.save(pending, counted);
          if (!pace.flush(row)) return stepper.abandon(row, node + 1);
          [pending, counted] = [0, 0];
        }
      }
      batch.save(pending, counted);
      if (counts.passed > 0) counts.countPasses();
      if (quiet) pace.quiescent(row);
      if (pace.shouldPause) return row + 1;
    }
    return to;
  }
}
