/** The partial results of one node's turn in a synchronous round, which are called drafts. */
import { isCheaper, type LieCount, openKey } from "../../semantics/adversary/lie-counter.ts";
import type { MemoSources } from "../memos/sources.ts";

/**
 * A node's state and sends part-way through a synchronous round, after the messages read so far.
 */
export interface Draft {
  readonly local: number;
  readonly sends: readonly number[];
  /** The ids of the rule firings so far, in order. */
  readonly fires: readonly number[];
  /**
   * The messages that the node has received from traitors so far, in order. If the scenario allows
   * any order of an inbox, the messages of loyal nodes are listed too.
   */
  readonly said: readonly number[];
  /** Whether a rule has fired in this synchronous round, at this or an earlier loyal node. */
  readonly anyRuleFired: boolean;
  readonly lieCount: LieCount;
}

export const firstDraft = (local: number, anyRuleFired: boolean): Draft => {
  const lieCount = { lies: 0, events: 0, open: [] };
  return { local, sends: [], fires: [], said: [], anyRuleFired, lieCount };
};

/**
 * Returns `{ ...draft, said, lieCount }`, written out because a spread takes several times as long.
 * `said` lists the messages that the node has received from traitors in this round.
 */
export const withLies = (draft: Draft, said: Draft["said"], lieCount: LieCount): Draft => {
  const { local, sends, fires, anyRuleFired } = draft;
  return { local, sends, fires, said, anyRuleFired, lieCount };
};

/**
 * A set of partial results of one node's step in a synchronous round. Among equivalent ones it
 * keeps the cheapest: by number of lies, then number of events, then insertion order.
 */
export class Drafts {
  readonly #byKey = new Map<string, Draft>();

  get all(): readonly Draft[] {
    return [...this.#byKey.values()];
  }

  /**
   * A memo key for this set of a node's possible states and sends part-way through a round. The key
   * ignores their order, and how many lies and events led to each.
   */
  get key(): string {
    return [...this.#byKey.keys()].toSorted().join(" ");
  }

  add(draft: Draft): void {
    const key = draftKey(draft);
    const known = this.#byKey.get(key);
    if (known === undefined || isCheaper(draft.lieCount, known.lieCount))
      this.#byKey.set(key, draft);
  }
}

/** Drafts with equal keys have the same future. */
export const draftKey = ({ local, sends, anyRuleFired, lieCount }: Draft): string =>
  `${local}|${sendsKey(sends)}|${anyRuleFired ? 1 : 0}|${openKey(lieCount)}`;

/** A key for a multiset of messages. */
export const sendsKey = (sends: readonly number[]): string =>
  sends.length < 2 ? sends.join() : sends.toSorted((a, b) => a - b).join();

/** Applies a memoised rule call to a turn in progress: the node gets its new state and its sends. */
export const afterStep = ({ steps, everyStep }: MemoSources, draft: Draft, step: number): Draft => {
  everyStep?.onStepInRound(step);
  return {
    local: steps.after(step),
    sends: steps.sends(step).length === 0 ? draft.sends : draft.sends.concat(steps.sends(step)),
    fires: [...draft.fires, step],
    said: draft.said,
    anyRuleFired: true,
    lieCount: draft.lieCount,
  };
};
