/** Random runs of a leader election with crash-stop faults and a perfect failure detector. */
import fc from "fast-check";
import { expect } from "vitest";

interface Election {
  readonly sites: readonly { readonly leader: number | null }[];
  /** Lists the enabled events: message deliveries and detections of crashed nodes. */
  readonly options: (isUp: readonly boolean[]) => readonly (() => void)[];
}

interface Runs {
  /** The maximum number of nodes in a simulated election. */
  readonly maxSites: number;
  readonly seed: number;
  readonly numRuns: number;
}

/** Asserts that, at quiescence, all surviving nodes have the highest-numbered one as leader. */
export const expectGreatestToLead = (
  begin: (sites: number) => Election,
  { maxSites, ...runs }: Runs,
): void => {
  const sizes = fc.integer({ min: 2, max: maxSites });
  fc.assert(
    fc.property(
      sizes,
      fc.nat(maxSites - 1),
      fc.infiniteStream(fc.nat()),
      (count, crashes, rolls) => {
        const { sites, options } = begin(count);
        const isUp = sites.map(() => true);
        const prng = (): number => rolls.next().value as number;
        let left = Math.min(crashes, count - 1);
        for (let some = options(isUp); some.length > 0 || left > 0; some = options(isUp)) {
          if (left > 0 && (some.length === 0 || prng() % 8 === 0)) {
            left--;
            isUp[prng() % count] = false;
          } else some[prng() % some.length]!();
        }
        const leaders = sites.filter((_, site) => isUp[site]).map(({ leader }) => leader);
        expect(new Set(leaders)).toEqual(new Set([isUp.lastIndexOf(true)]));
      },
    ),
    runs,
  );
};
