/** Random runs of a leader election with crash-stop faults and a perfect failure detector. */
import fc from "fast-check";
import { expect } from "vitest";

interface Election {
  readonly sites: readonly { readonly leader: number | null }[];
  /** Lists the enabled events: message deliveries and detections of crashed sites. */
  readonly options: (isUp: readonly boolean[]) => readonly (() => void)[];
}

interface Runs {
  /** The maximum number of sites in a run. */
  readonly most: number;
  readonly seed: number;
  readonly numRuns: number;
}

/** Asserts that, at quiescence, all surviving sites follow the highest-numbered survivor. */
export const expectGreatestToLead = (
  begin: (sites: number) => Election,
  { most, ...runs }: Runs,
): void => {
  const sizes = fc.integer({ min: 2, max: most });
  fc.assert(
    fc.property(sizes, fc.nat(most - 1), fc.infiniteStream(fc.nat()), (count, crashes, rolls) => {
      const { sites, options } = begin(count);
      const isUp = sites.map(() => true);
      const dice = (): number => rolls.next().value as number;
      let left = Math.min(crashes, count - 1);
      for (let some = options(isUp); some.length > 0 || left > 0; some = options(isUp)) {
        if (left > 0 && (some.length === 0 || dice() % 8 === 0)) {
          left--;
          isUp[dice() % count] = false;
        } else some[dice() % some.length]!();
      }
      const leaders = sites.filter((_, site) => isUp[site]).map(({ leader }) => leader);
      expect(new Set(leaders)).toEqual(new Set([isUp.lastIndexOf(true)]));
    }),
    runs,
  );
};
