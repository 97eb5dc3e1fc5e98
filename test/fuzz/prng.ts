/** A small seeded PRNG, so that a seed and a run number reproduce a run on any machine. */
export interface Prng {
  /** Returns a random integer from 0 up to, but excluding, the bound. */
  below(bound: number): number;
  chance(probability: number): boolean;
  pick<T>(from: readonly T[]): T;
  /** Returns a random subset: each element is kept independently with the given probability. */
  some<T>(from: readonly T[], probability: number): T[];
}

/** Creates an independent PRNG per seed and run, so that a run can be repeated in isolation. */
export const prngOf = (seed: number, run: number): Prng => {
  let state = fmix32(fmix32(seed + STEP) + run);
  const nextFloat = (): number => {
    state = (state + STEP) | 0;
    return fmix32(state) / 2 ** 32;
  };
  const below = (bound: number): number => Math.floor(nextFloat() * bound);
  return {
    below,
    chance: (probability) => nextFloat() < probability,
    pick: (from) => from[below(from.length)]!,
    some: (from, probability) => from.filter(() => nextFloat() < probability),
  };
};

/** The golden-ratio increment of SplitMix. */
const STEP = 0x9e3779b9;

/** The MurmurHash3 finalizer: every input bit affects every output bit. */
const fmix32 = (word: number): number => {
  const once = Math.imul(word ^ (word >>> 16), 0x85ebca6b);
  const twice = Math.imul(once ^ (once >>> 13), 0xc2b2ae35);
  return (twice ^ (twice >>> 16)) >>> 0;
};
