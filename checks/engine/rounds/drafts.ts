/** Partial results of a node's turn in a synchronous round, deduplicated by effect. */
import { isCheaper, openKey, type LieCount } from "../../semantics/adversary/lie-counter.ts";

/** A partial result of a node's turn: its state and sends after the messages read so far. */
export interface Draft {
  readonly local: number;
  readonly sends: readonly number[];
  readonly fires: readonly number[];
  readonly said: readonly number[];
  /** Whether a rule of a loyal node has fired in this round, in this turn or an earlier one. */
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
 * A set of partial turn results. Among equivalent ones it keeps the cheapest: by number of lies,
 * then number of events, then insertion order.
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
