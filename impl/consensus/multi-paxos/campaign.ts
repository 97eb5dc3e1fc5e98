/** Phase 1 of Multi-Paxos: collects the promises for a new ballot. */
import { type Entry, NO_OP, type Proposal } from "./values.ts";

export class Campaign {
  readonly #promises = new Set<number>();
  readonly #found = new Map<number, Proposal>();
  /** For each acceptor, the last slot of the pages that it has sent. */
  readonly #reported = new Map<number, number>();
  #last = 0;

  get promises(): ReadonlySet<number> {
    return this.#promises;
  }

  /** For each log slot, the highest-ballot proposal reported in the Paxos promises. */
  get found(): ReadonlyMap<number, Proposal> {
    return this.#found;
  }

  /** The highest log slot reported in any Paxos promise (phase 1b response). */
  get last(): number {
    return this.#last;
  }

  /**
   * Takes a page of a promise. A page is requested only after the one before it, so the last one
   * completes the promise. Returns the slot from which to request more; null if there is no need.
   */
  count(from: number, accepted: readonly Proposal[], hasMore: boolean): number | null {
    if (!hasMore) this.#promises.add(from);
    for (const proposal of accepted) {
      const { slot, ballot } = proposal;
      this.#last = Math.max(this.#last, slot);
      if (ballot > (this.#found.get(slot)?.ballot ?? 0)) this.#found.set(slot, proposal);
    }
    const reported = accepted.at(-1)?.slot ?? 0;
    if (!hasMore || reported <= (this.#reported.get(from) ?? 0)) return null;
    this.#reported.set(from, reported);
    return reported + 1;
  }

  /**
   * Returns the entries that a new leader must propose: every value that may already be chosen,
   * with no-ops in the gaps so that later slots can be applied.
   *
   * @param last the highest slot known to the leader
   */
  entries(first: number, last: number): readonly Entry[] {
    const entries: Entry[] = [];
    for (let slot = first; slot <= last; slot++)
      entries.push({ slot, batch: this.#found.get(slot)?.batch ?? NO_OP });
    return entries;
  }
}
