/**
 * The batches in which a node receives matching votes under `countsVotes`. A batch represents all
 * sets of votes with the same number of voters of each *kind*: a role, or the receiver itself.
 */
import { range } from "../../../base/collections.ts";
import { combinations } from "../../../base/combinatorics.ts";
import type { Tables } from "../../states/tables.ts";

export interface VoteBatch {
  readonly votes: readonly number[];
  /** For each kind of voter, the batch needs `count` of the votes in `among`, a list that grows. */
  readonly quorums: readonly { readonly count: number; readonly among: readonly number[] }[];
}

export class VoteBatches {
  /** Maps a vote, as sent by its voter, to all messages that carry it, including traitors'. */
  readonly carriers = new Map<number, number[]>();
  readonly #groups = new Map<number, Map<string | null, number[]>>();
  readonly #tables: Tables;

  constructor(tables: Tables) {
    this.#tables = tables;
  }

  /**
   * Registers a message that carries a vote. If the vote is new, returns a batch that ends with
   * this vote for each combination of voter counts.
   */
  add(envelope: number): readonly VoteBatch[] {
    const { voteGroups, envelopes, instance } = this.#tables;
    const vote = voteGroups.direct(envelope);
    if (this.carriers.getOrInsertComputed(vote, () => []).push(envelope) > 1) return [];

    const voter = instance.nodes[envelopes.sender(vote)]!;
    const kinds = this.#groups.getOrInsertComputed(voteGroups.of(vote)!, () => new Map());
    const kind = voter.index === envelopes.receiver(vote) ? null : voter.role;
    const ofKind = kinds.getOrInsertComputed(kind, () => []);
    ofKind.push(vote);

    const others = [...kinds.values()].filter((among) => among !== ofKind);
    const sizes = [...others.map(quorumsAmong), quorumsAmong(ofKind).slice(1)];
    return Array.from(combinations(sizes), (quorums) => ({
      votes: quorums.flatMap(({ count, among }) => among.slice(among.length - count)),
      quorums,
    }));
  }
}

const quorumsAmong = (among: readonly number[]): VoteBatch["quorums"] =>
  range(among.length + 1).map((count) => ({ count, among }));
