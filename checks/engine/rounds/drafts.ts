/**
 * The (state, sends) pairs that a node can reach part-way through its inbox in a synchronous round,
 * without duplicates.
 */
import { isCheaper, openKey, type LieCount } from "../../semantics/adversary/lie-counter.ts";

/**
 * A node's state and sends part-way through a synchronous round, after the messages read so far.
 */
export interface Draft {
  readonly local: number;
  readonly sends: readonly number[];
  readonly fires: readonly number[];
  readonly said: readonly number[];
  /** Whether a rule has fired in this synchronous round, at this or an earlier loyal node. */
  readonly anyRuleFired: boolean;
  readonly lieCount: LieCount;
}

export const draftOf = (local: number, anyRuleFired: boolean): Draft => ({
  local,
  sends: [],
  fires: [],
  said: [],
  anyRuleFired,
  lieCount: { lies: 0, events: 0, open: [] },
});

/**
 * A set of partial results of one node's step in a synchronous round. Among equivalent ones it
 * keeps the cheapest: by number of lies, then number of events, then insertion order.
 */
export class Drafts {
  readonly #found = new Map<string, Draft>();

  get all(): readonly Draft[] {
    return [...this.#found.values()];
  }

  add(draft: Draft): void {
    const { local, sends, anyRuleFired, lieCount } = draft;
    const sent = sends.length < 2 ? sends.join() : sends.toSorted((a, b) => a - b).join();
    const key = `${local}|${sent}|${anyRuleFired ? 1 : 0}|${openKey(lieCount)}`;
    const known = this.#found.get(key);
    if (known === undefined || isCheaper(lieCount, known.lieCount)) this.#found.set(key, draft);
  }
}
