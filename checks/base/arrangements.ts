/** Enumerates the permutations of a multiset without storing them. */

/**
 * Visits each distinct arrangement of some items once, until `visit` returns false.
 * @param kinds for each item, a number that is equal for indistinguishable items.
 * @param ends for each position, the end of the range of positions within which its item may move.
 * @param visit takes the index of the item at each position.
 */
export const visitArrangements = (
  kinds: readonly number[],
  ends: readonly number[],
  visit: (order: readonly number[]) => boolean,
): void => {
  const order = [...kinds.keys()];
  const swap = (one: number, other: number): void => {
    const item = order[one]!;
    order[one] = order[other]!;
    order[other] = item;
  };
  const arrangeFrom = (at: number): boolean => {
    if (at === order.length) return visit(order);
    for (let from = at; from < ends[at]!; from++) {
      let same = at;
      while (kinds[order[same]!] !== kinds[order[from]!]) same++;
      if (same < from) continue;
      swap(at, from);
      if (!arrangeFrom(at + 1)) return false;
      swap(at, from);
    }
    return true;
  };
  arrangeFrom(0);
};
