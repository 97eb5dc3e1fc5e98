/** Chooses the renamings under which a call is repeated if its versions could not be followed. */
import { increase, range } from "../../base/collections.ts";
import type { Instance } from "../instance.ts";
import { issuerOf, type Renaming, versionedStoresOf } from "./renaming.ts";
import { MAX_VERSION } from "./terms.ts";

/**
 * A function's n-th call is repeated with `FIRST_AMOUNTS / n` offsets and as many scale factors,
 * but with at least `MIN_AMOUNTS` of each.
 */
const FIRST_AMOUNTS = 1024;
const MIN_AMOUNTS = 24;
const WIDE_GAP = 100_003;

const callCounts = new WeakMap<Instance, Map<string, number>>();

/**
 * Returns renamings that shift all versions or stretch their gaps by various amounts, and one that
 * lets earlier stores overtake later ones.
 * @param versions the number of distinct versions in the call. Calls are counted apart for each such
 * number, since a function's first calls mostly have too few versions to show a distance.
 */
export const sampleRenamingsOf = (
  instance: Instance,
  name: string,
  versions: number,
): readonly Renaming[] => {
  const counts = callCounts.getOrInsertComputed(instance, () => new Map<string, number>());
  const key = `${name} ${versions}`;
  increase(counts, key);
  const amounts = Math.max(MIN_AMOUNTS, Math.floor(FIRST_AMOUNTS / counts.get(key)!));
  const stores = versionedStoresOf(instance).length;
  return [
    ...range(amounts).flatMap((at): readonly Renaming[] => [
      (version) => version + at + 1,
      (version) => version * (at + 2),
    ]),
    (version) => version * WIDE_GAP,
    (version) => version + (MAX_VERSION >> issuerOf(version, stores)),
  ];
};
