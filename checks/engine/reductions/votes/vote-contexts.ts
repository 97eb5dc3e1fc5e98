/**
 * For the `countsVotes` reduction, which delivers a quorum of votes in one step: records, per local
 * state of one node, the votes that had been sent to the node and the other events that the search
 * tried there.
 */
import { cached, range } from "../../../base/collections.ts";
import type { Tables } from "../../states/tables.ts";
import { ListInterner } from "../../../base/memory/list-interner.ts";
import { RejectionCache } from "../../../model/functions/rejection-cache.ts";
import { callModel } from "../../../model/apply.ts";
import { StandIns } from "../../../model/functions/stand-ins.ts";
import type { Node } from "../../../model/instance.ts";
import { messageEvent } from "../../../semantics/network/events.ts";
import { NotReducible } from "../../../model/reductions.ts";

/** The vote messages in one node's inbox. */
export interface SentVotes {
  /** The interned id of `inbox`: equal lists of votes have the same number. */
  readonly number: number;
  readonly inbox: readonly number[];
  /**
   * The votes of `inbox`, as if each came straight from its signer. If traitor T has forwarded A's
   * signed vote, this list has that vote with A as the sender.
   */
  readonly direct: readonly number[];
}

/**
 * The events that the search tried in one local state of a node. Verifying `countsVotes` tries them
 * again on the node that receives its votes one by one.
 */
export interface TriedEvents {
  /**
   * The events that are not counted as votes: timers, requests, restarts, other messages, and
   * obsolete votes. Their effect may still depend on the votes that the node holds.
   */
  readonly others: readonly number[];
  /** One representative vote for each value that can be voted for. */
  readonly voteValues: readonly number[];
}

export class VoteContexts {
  readonly #node: Node;
  readonly #tables: Tables;
  /**
   * The distinct sets of votes that the node's inbox has held, for each set of traitors and local
   * state of the node. The key is `#keyOf(coalition, local)`.
   */
  readonly #sent = new Map<number, Set<SentVotes>>();
  /** For each local state of the node, the events that the search has tried in it. */
  readonly #tried = new Map<number, number[]>();
  /**
   * All messages to the node whose type has an `obsolete` predicate, by which the model declares
   * when a message can no longer matter.
   */
  readonly #mayBecomeObsolete: readonly number[];
  /**
   * Caches which messages the node's rules reject without reading the votes stored in its state.
   * Such a message is rejected whichever votes have arrived.
   */
  readonly #ignored: RejectionCache;
  readonly #standIns = new StandIns();

  constructor(tables: Tables, node: Node) {
    const { cells, voteGroups, steps, envelopes } = tables;
    this.#tables = tables;
    this.#node = node;

    const table = cells[node.index]!;
    const lists = new ListInterner();
    const distinct: SentVotes[] = [];
    const votesIn = cached((id: number): SentVotes => {
      const inbox = [...table.inboxes.messages(id)].filter(
        (envelope) => voteGroups.of(envelope) !== null,
      );
      const number = lists.intern(inbox);
      const directOf = () => inbox.map((vote) => voteGroups.direct(vote));
      return (distinct[number] ??= { number, inbox, direct: directOf() });
    });

    for (let cell = 0; cell < table.size; cell++) {
      if (!table.isLoyal(cell)) continue;
      const votes = votesIn(table.inbox(cell));
      const key = this.#keyOf(table.coalition(cell), table.local(cell));
      this.#sent.set(key, (this.#sent.get(key) ?? new Set<SentVotes>()).add(votes));
    }

    for (const [local, event] of steps.inputs(node.index))
      this.#tried.getOrInsertComputed(local, () => []).push(event);
    this.#mayBecomeObsolete = range(envelopes.size).filter(
      (envelope) =>
        envelopes.receiver(envelope) === node.index &&
        node.receives[envelopes.tag(envelope)]?.obsolete,
    );
    this.#ignored = new RejectionCache(steps.records[node.index]!, envelopes.events, envelopes.tag);
  }

  /**
   * Returns each set of votes that the search saw in flight to this node while the node was in
   * state `local`. `coalition` is the index of the set of traitors.
   */
  sent(coalition: number, local: number): readonly SentVotes[] {
    return [...(this.#sent.get(this.#keyOf(coalition, local)) ?? [])];
  }

  #keyOf(coalition: number, local: number): number {
    return local * this.#tables.coalitions.length + coalition;
  }

  isObsolete(local: number, envelope: number): boolean {
    return this.#tables.obsolete.filters[this.#node.index]?.(local, envelope) === true;
  }

  readonly events = cached((local: number): TriedEvents => {
    const { voteGroups } = this.#tables;
    const tried = (this.#tried.get(local) ?? []).toSorted((a, b) => a - b);
    const messages = tried.filter((event) => (event & 1) === 0).map((event) => event >> 1);
    const obsolete = this.#mayBecomeObsolete.filter((envelope) => this.isObsolete(local, envelope));
    for (const envelope of obsolete) this.#assertCopiesObsolete(local, envelope);

    const uncounted = new Set([
      ...messages.filter((envelope) => voteGroups.of(envelope) === null),
      ...obsolete,
    ]);
    return {
      others: [
        ...tried.filter((event) => (event & 1) === 1),
        ...[...uncounted].filter((envelope) => !this.#isIgnored(local, envelope)).map(messageEvent),
      ],
      voteValues: [...new Set(messages.flatMap((envelope) => voteGroups.of(envelope) ?? []))],
    };
  });

  /**
   * The model's `obsolete` predicate says that `vote` is safe to drop. Asserts that the predicate
   * says the same if a traitor forwards that signed vote, so that only the sender differs.
   */
  #assertCopiesObsolete(local: number, vote: number): void {
    const { instance, voteGroups, envelopes } = this.#tables;
    if (instance.traitors === 0 || !voteGroups.isCast(vote)) return;

    const copies = instance.nodes.flatMap(({ index }) =>
      index === this.#node.index ? [] : (voteGroups.forwardedBy(index, vote) ?? []),
    );
    if (copies.every((copy) => this.isObsolete(local, copy))) return;
    const { name } = this.#node.receives[envelopes.tag(vote)]!;
    throw new NotReducible("countsVotes", `obsolete.${name} depends on who forwards a vote`);
  }

  /**
   * Whether a rule rejects a message without reading the node's stored votes. It then rejects the
   * message no matter which votes the node holds.
   */
  #isIgnored(local: number, envelope: number): boolean {
    if (this.#ignored.has(local, envelope)) return true;
    const { rule, name } = this.#tables.envelopes.type(envelope);
    const { receives, context } = this.#node;
    const mayRead = (field: string) => !receives.some(({ votes }) => votes?.field === field);
    const call = (state: object, event: object) => {
      const { uses, abort } = this.#standIns;
      const withoutVotes = this.#standIns.restrict(state, mayRead);
      const outcome = callModel(() => rule(withoutVotes, event, context), { rule: name });
      return this.#standIns.uses === uses ? outcome : abort();
    };
    return this.#ignored.call(local, envelope, call) === null;
  }
}
