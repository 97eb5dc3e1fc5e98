/** Tallies replicas' votes. Only the first vote of each replica is kept, which bounds memory. */
export interface Vote {
  readonly digest: string;
}

export class Poll<V extends Vote> {
  readonly #votes = new Map<number, V>();

  get votes(): ReadonlyMap<number, V> {
    return this.#votes;
  }

  has(site: number): boolean {
    return this.#votes.has(site);
  }

  cast(site: number, vote: V): void {
    if (!this.#votes.has(site)) this.#votes.set(site, vote);
  }

  /** Returns the votes for a digest, each with its replica's number. */
  for(digest: string): readonly (V & { readonly by: number })[] {
    return [...this.#votes].flatMap(([by, vote]) =>
      vote.digest === digest ? [{ ...vote, by }] : [],
    );
  }

  clear(): void {
    this.#votes.clear();
  }
}
