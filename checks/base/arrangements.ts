/** Enumerates the permutations of a multiset in place, in lexicographic order. */

/**
 * Advances to the next distinct arrangement of some items. After the last it returns false, and has
 * restored the first, in which each range is sorted by kind.
 * @param order the index of the item at each position.
 * @param kinds for each item, a number that is equal for indistinguishable items.
 * @param starts for each position, the start of the range within which its item may move.
 */
export const rearrange = (
  order: number[],
  kinds: readonly number[],
  starts: readonly number[],
): boolean => {
  for (let last = order.length - 1; last >= 0; last = starts[last]! - 1) {
    const start = starts[last]!;
    let tail = last;
    while (tail > start && kinds[order[tail - 1]!]! >= kinds[order[tail]!]!) tail--;
    for (let low = tail, high = last; low < high; low++, high--) swap(order, low, high);
    if (tail === start) continue;
    let larger = tail;
    while (kinds[order[larger]!]! <= kinds[order[tail - 1]!]!) larger++;
    swap(order, tail - 1, larger);
    return true;
  }
  return false;
};

const swap = (order: number[], one: number, other: number): void => {
  const item = order[one]!;
  order[one] = order[other]!;
  order[other] = item;
};
