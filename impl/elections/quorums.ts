/**
 * Hierarchical quorums, as in ZooKeeper's `QuorumHierarchical`: more than half of the groups, each
 * with more than half of its weight. Groups of zero weight do not count. A single group with equal
 * weights gives plain majorities.
 */
export interface Share {
  readonly weight: number;
  readonly group: number;
}

export class Quorums {
  readonly #shares: ReadonlyMap<number, Share>;
  /** The total voting weight of each group of servers, omitting groups of zero weight. */
  readonly #groups = new Map<number, number>();

  constructor(shares: ReadonlyMap<number, Share>) {
    this.#shares = shares;
    for (const { weight, group } of shares.values())
      if (weight > 0) this.#groups.set(group, (this.#groups.get(group) ?? 0) + weight);
  }

  get voters(): readonly number[] {
    return [...this.#shares.keys()];
  }

  /** Whether a server is a voter, even of zero weight. Observers and unknown servers are not. */
  isVoter(sid: number): boolean {
    return this.#shares.has(sid);
  }

  mayLead(sid: number): boolean {
    return (this.#shares.get(sid)?.weight ?? 0) > 0;
  }

  isQuorum(sids: readonly number[]): boolean {
    const missing = new Map([...this.#groups].map(([group, weight]) => [group, weight / 2]));
    for (const sid of new Set(sids)) {
      const { weight, group } = this.#shares.get(sid) ?? { weight: 0, group: NaN };
      if (missing.has(group)) missing.set(group, missing.get(group)! - weight);
    }
    const won = [...missing.values()].filter((weight) => weight < 0);
    return won.length > missing.size / 2;
  }
}
