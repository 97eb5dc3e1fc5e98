/** The item with the median time; of two, the slower. */
export const medianOf = <T>(items: readonly T[], secondsOf: (item: T) => number): T =>
  items.toSorted((a, b) => secondsOf(a) - secondsOf(b))[items.length >> 1]!;
