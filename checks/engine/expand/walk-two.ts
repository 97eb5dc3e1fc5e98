/**
 * The inner loop for states that pack into two 32-bit words, as those of nearly all models do. Both
 * words stay in local variables; helper functions would force them through memory, so the loop is
 * deliberately long. It behaves exactly like `walk-any.ts`.
 */
import { BATCH } from "../store/batch.ts";
import { hashTwo } from "../../base/memory/hash.ts";
import { FORBIDDEN } from "../memos/gate-memo.ts";
import { Change, OVERFLOW } from "./stepper.ts";
import { COUNTER, entryLength, FAULT, GATE, GATED, HEADER } from "../store/entries.ts";
import type { Walk, WalkSources } from "./walk.ts";

export class WalkTwo implements Walk {
  readonly #sources: WalkSources;

  constructor(sources: WalkSources) {
    this.#sources = sources;
  }

  rows(from: number, to: number): number {
    // phase: successors
    const { lists, gates, store, batch, counts, stepper, pace } = this.#sources;
    const { firsts } = lists.pool;
    const { word, shift, mask } = store.layout;
    const { items, filter, isFiltering, dropsLoops, isRecent, flags: entryFlags } = batch;
    const filterShift = 32 - batch.filterBits;
    const places = firsts.length;
    const shared = word.length - 2;
    let { starts, words: pool } = lists.pool;
    for (let row = from; row < to; row++) {
      stepper.begin(row);
      const w0 = store.rows[2 * row]!;
      const w1 = store.rows[2 * row + 1]!;
      const now = ((word[shared] === 0 ? w0 : w1) >>> shift[shared]!) & mask[shared]!;
      let { pending } = batch;
      let quiet = true;
      let counted = 0;
      for (let node = 0; node < places; node++) {
        const nodeShift = shift[node]!;
        // All ones if the node's field is in the second word, and otherwise 0.
        const inSecond = (0 - word[node]!) | 0;
        const cell = (((w0 & ~inSecond) | (w1 & inSecond)) >>> nodeShift) & mask[node]!;
        let at = starts[(firsts[node]! + cell) | 0]!;
        if (at < 0) {
          at = stepper.list(node, cell, row);
          starts = lists.pool.starts;
          pool = lists.pool.words;
          batch.save(pending, counted);
          counted = 0;
          if (at === OVERFLOW || (stepper.isPollDue() && pace.isInterrupted()))
            return stepper.abandon(row, node);
        }
        counts.rows[pool[at + COUNTER]!]!++;
        const end = pool[at + 1]!;
        counted += pool[at]!;
        for (at += HEADER; at < end;) {
          const entry = at;
          const flags = pool[entry]!;
          const delta = pool[entry + 1]! << nodeShift;
          const item = pending << 2;
          let n0 = (w0 + (delta & ~inSecond)) | 0;
          let n1 = (w1 + (delta & inSecond)) | 0;
          at += entryLength(flags);
          if (flags !== 0) {
            if ((flags & GATED) !== 0 && gates.get(now, pool[entry + GATE]!) === FORBIDDEN)
              continue;
            items[item] = n0;
            items[item + 1] = n1;
            const change = stepper.follow(pool, entry, item, row);
            if (change === Change.overflow) return stepper.abandon(row, node + 1);
            if (change === Change.forbidden) continue;
            n0 = items[item]!;
            n1 = items[item + 1]!;
            if (n0 === w0 && n1 === w1) {
              if (dropsLoops) continue;
            } else if ((flags & FAULT) === 0) quiet = false;
          } else quiet = false;
          // phase: hashing
          const hash = hashTwo(n0, n1);
          const recent = (hash >>> filterShift) << 1;
          const isSeen = filter[recent] === n0 && filter[recent + 1] === n1;
          if (!isFiltering) {
            entryFlags[pending] = flags;
            isRecent[pending] = isSeen ? 1 : 0;
          } else if (isSeen) continue;
          // phase: successors
          items[item] = filter[recent] = n0;
          items[item + 1] = filter[recent + 1] = n1;
          items[item + 2] = hash;
          items[item + 3] = row;
          if (++pending < BATCH) continue;
          batch.save(pending, counted);
          if (!pace.flush(row)) return stepper.abandon(row, node + 1);
          pending = 0;
          counted = 0;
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
