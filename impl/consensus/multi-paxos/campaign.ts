/** Phase 1 of Multi-Paxos: collects the promises for a new ballot. */
import { type Entry, NO_OP, type Proposal } from "./values.ts";

export class Campaign {
  readonly #promises = new Set<number>();
  readonly #found = new Map<number, Proposal>();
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

  count(from: number, accepted: readonly Proposal[]): void {
    this.#promises.add(from);
    for (const proposal of accepted) {
      const { slot, ballot } = proposal;
      this.#last = Math.max(this.#last, slot);
      if (ballot > (this.#found.get(slot)?.ballot ?? 0)) this.#found.set(slot, proposal);
    }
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
