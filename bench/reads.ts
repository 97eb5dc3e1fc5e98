/**
 * Measures the latency of an independent random 4-byte read, which bounds the speed of a
 * memory-bound search. Addresses do not depend on earlier reads, so cache misses overlap as in the
 * engine. `reads.js` prints JSON; with `--smoke` the array is tiny and the result meaningless.
 */
import { freemem } from "node:os";

export interface Reads {
  readonly nanoseconds: number;
  /** The size of the array, which has to exceed all caches. */
  readonly bytes: number;
}

const LARGE_BITS = 28;
const SMALL_BITS = 26;
const SMOKE_BITS = 10;
const COUNT = 1 << 25;

const sumOf = (numbers: Int32Array, bits: number, count: number): number => {
  const shift = 32 - bits;
  let [sum, place] = [0, 1];
  for (let i = 0; i < count; i++) {
    place = (Math.imul(place, 1_664_525) + 1_013_904_223) | 0;
    sum = (sum + numbers[place >>> shift]!) | 0;
  }
  return sum;
};

const measure = (bits: number): Reads => {
  // Unwritten memory maps to a single page of zeros, which would stay in the cache.
  const numbers = new Int32Array(2 ** bits).fill(1);
  sumOf(numbers, bits, COUNT >> 3);
  const since = performance.now();
  const sum = sumOf(numbers, bits, COUNT);
  const nanoseconds = ((performance.now() - since) * 1e6) / COUNT;
  if (sum !== COUNT) throw new Error("not everything was read");
  return { nanoseconds, bytes: numbers.byteLength };
};

const fitting = freemem() > 8 * 2 ** LARGE_BITS ? LARGE_BITS : SMALL_BITS;
console.log(JSON.stringify(measure(process.argv.includes("--smoke") ? SMOKE_BITS : fitting)));
