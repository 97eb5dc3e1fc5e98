/** Unit tests of Raft's quorum functions. */
import { describe, expect, it } from "vitest";
import { isQuorum, reachedByQuorum } from "../../impl/consensus/raft/quorum.ts";

/** All subsets of the sites 1 to 5, starting with the empty set. */
const subsets = Array.from({ length: 2 ** 5 }, (_, bits) =>
  [1, 2, 3, 4, 5].filter((site) => (bits >> (site - 1)) & 1),
);
const isMajority = (set: readonly number[], of: readonly number[]): boolean =>
  2 * of.filter((site) => set.includes(site)).length > of.length;

const members = (voters: readonly number[], outgoing: readonly number[] = []) => ({
  voters,
  outgoing,
});

describe("a Raft quorum", () => {
  it("is a majority of the voters, and in joint consensus also of the outgoing voters", () => {
    for (const voters of subsets.slice(1))
      for (const outgoing of subsets)
        for (const set of subsets) {
          const expected =
            isMajority(set, voters) && (outgoing.length === 0 || isMajority(set, outgoing));
          const isMember = (site: number) => set.includes(site);
          expect(isQuorum(members(voters, outgoing), isMember)).toBe(expected);
        }
  });

  it("has reached the highest value that a majority of the voters has reached", () => {
    const values = [0, 7, 3, 9, 3, 5];
    for (const voters of subsets.slice(1)) {
      const reached = reachedByQuorum(members(voters), (site) => values[site]!);
      const highest = values.filter((value) =>
        isMajority(
          voters.filter((site) => values[site]! >= value),
          voters,
        ),
      );
      expect(reached).toBe(Math.max(...highest));
    }
  });
});
