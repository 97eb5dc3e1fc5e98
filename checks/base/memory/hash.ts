/**
 * Hashes of rows. Words are mixed one after the other: if they were combined first, columns of
 * different words could cancel out.
 */

/** The hash of a row of any length. */
export const hashRow = (words: Int32Array, at: number, length: number): number => {
  // phase: hashing
  let hash = 0;
  for (let word = 0; word < length; word++) {
    hash = Math.imul(hash ^ words[at + word]!, 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  hash = Math.imul(hash, 0x2c1b3c6d);
  return hash ^ (hash >>> 14);
};

/** `hashRow` for rows of two words, with the same result. */
export const hashTwo = (first: number, second: number): number => {
  let hash = Math.imul(first, 0x9e3779b1);
  hash = Math.imul(hash ^ (hash >>> 15) ^ second, 0x9e3779b1);
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d);
  return hash ^ (hash >>> 14);
};
