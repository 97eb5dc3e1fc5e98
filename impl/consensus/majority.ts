/** Returns the highest value that a majority of the sites has reached; undefined without sites. */
export const reachedByMajority = (
  sites: readonly number[],
  valueOf: (site: number) => number,
): number | undefined =>
  sites
    .map(valueOf)
    .toSorted((a, b) => b - a)
    .at(sites.length >> 1);
