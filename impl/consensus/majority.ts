/**
 * Returns the highest value, such as a log index, that a majority of the nodes has reached;
 * undefined without nodes.
 */
export const reachedByMajority = (
  sites: readonly number[],
  valueOf: (site: number) => number,
): number | undefined =>
  sites
    .map(valueOf)
    .toSorted((a, b) => b - a)
    .at(sites.length >> 1);
