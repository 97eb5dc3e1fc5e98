/**
 * Operations on packed states of at least two words. The first four words are unrolled, since V8
 * repeats all checks of an array in every iteration of a loop, and few states have more.
 */

export const copyPacked = (
  source: Int32Array,
  from: number,
  target: Int32Array,
  to: number,
  words: number,
): void => {
  target[to] = source[from]!;
  target[to + 1] = source[from + 1]!;
  if (words > 2) target[to + 2] = source[from + 2]!;
  if (words > 3) target[to + 3] = source[from + 3]!;
  if (words > 4) for (let at = 4; at < words; at++) target[to + at] = source[from + at]!;
};

export const isSamePacked = (
  one: Int32Array,
  from: number,
  other: Int32Array,
  to: number,
  words: number,
): boolean => {
  let differs = (one[from]! ^ other[to]!) | (one[from + 1]! ^ other[to + 1]!);
  if (words > 2) differs |= one[from + 2]! ^ other[to + 2]!;
  if (words > 3) differs |= one[from + 3]! ^ other[to + 3]!;
  if (words > 4) for (let at = 4; at < words; at++) differs |= one[from + at]! ^ other[to + at]!;
  return differs === 0;
};

/** Words are mixed in one at a time: if they were combined first, fields could cancel out. */
export const hashPacked = (source: Int32Array, from: number, words: number): number => {
  let hash = Math.imul(source[from]!, 0x9e3779b1);
  hash = Math.imul(hash ^ (hash >>> 15) ^ source[from + 1]!, 0x9e3779b1);
  if (words > 2) hash = Math.imul(hash ^ (hash >>> 15) ^ source[from + 2]!, 0x9e3779b1);
  if (words > 3) hash = Math.imul(hash ^ (hash >>> 15) ^ source[from + 3]!, 0x9e3779b1);
  if (words > 4)
    for (let at = 4; at < words; at++)
      hash = Math.imul(hash ^ (hash >>> 15) ^ source[from + at]!, 0x9e3779b1);
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d);
  return hash ^ (hash >>> 14);
};
