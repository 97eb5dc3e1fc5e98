/**
 * Growth policy for append-only arrays. Unused capacity is free, since the OS commits zeroed pages
 * on first write. Copying is costly: the old array stays until the next garbage collection.
 */
import { allocated } from "./byte-table.ts";

/** Arrays of at least this size grow straight to `AMPLE`, so that they are rarely copied again. */
const SMALL = 2 ** 16;
const AMPLE = 2 ** 26;

/**
 * Allocates a much larger array, or falls back to doubling if memory is short.
 * @param before the old capacity.
 * @param needed the minimum capacity.
 * @throws OutOfMemory
 */
export const withCapacity = <T>(
  before: number,
  needed: number,
  make: (capacity: number) => T,
): T => {
  const twice = Math.max(needed, 2 * before);
  try {
    return make(before < SMALL ? Math.max(twice, 8 * before) : Math.max(twice, AMPLE));
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return allocated(() => make(twice));
  }
};

/** Copies the first `kept` elements to a new array of the given length. */
export const resized = <T extends Uint8Array | Int32Array>(
  numbers: T,
  kept: number,
  length: number,
): T => {
  const copy = new (numbers.constructor as new (length: number) => T)(length);
  copy.set(numbers.subarray(0, kept));
  return copy;
};
