/** Validates the flags for random runs: `--runs`, `--seed` and `--steps`. */
import { UsageError } from "../../base/errors.ts";

/** Upper limits of the flags. Seeds are 32-bit integers; larger runs would never finish. */
const MAX = { seed: 2 ** 31 - 1, steps: 100_000, runs: 1_000_000_000 };

export type RandomFlags = Readonly<Partial<Record<keyof typeof MAX, number | undefined>>>;

/** Picks the random-run flags that were set. @throws UsageError for a value that is too large */
export const randomGiven = ({ runs, seed, steps }: RandomFlags): RandomFlags => {
  const given = Object.entries({ runs, seed, steps }).filter(([, value]) => value !== undefined);
  for (const [name, value] of given) {
    const max = MAX[name as keyof typeof MAX];
    if (value! > max)
      throw new UsageError(`--${name}: expected a whole number up to ${max}, actual ${value}`);
  }
  return Object.fromEntries(given);
};
