/** Unit tests of Raft's quorum functions, and of its errors on invalid input. */
import { describe, expect, it } from "vitest";
import { isQuorum, reachedByQuorum } from "../../impl/consensus/raft/quorum.ts";
import { Raft } from "../../impl/consensus/raft/raft.ts";
import type { DiskRecord, Membership } from "../../impl/consensus/raft/values.ts";

/** All subsets of the sites 1 to 5, starting with the empty set. */
const subsets = Array.from({ length: 2 ** 5 }, (_, bits) =>
  [1, 2, 3, 4, 5].filter((site) => (bits >> (site - 1)) & 1),
);
const isMajority = (set: readonly number[], of: readonly number[]): boolean =>
  2 * of.filter((site) => set.includes(site)).length > of.length;

const members = (voters: readonly number[], outgoing: readonly number[] = []): Membership => ({
  voters,
  outgoing,
  learners: [],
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

describe("a Raft server", () => {
  it("in a single-node cluster leads, commits and reads without messages", () => {
    const raft = new Raft(1, [1]);
    const { messages, records, committed } = raft.electionTimeout();
    expect([raft.phase, messages]).toEqual(["leader", []]);
    expect(records.map(({ kind }) => kind)).toEqual(["ballot", "entries"]);
    expect(committed).toEqual([{ index: 1, term: 1, kind: "no-op" }]);
    expect(raft.propose("x").committed).toMatchObject([{ index: 2, command: "x" }]);
    expect(raft.read(5).reads).toEqual([5]);
  });

  it("without any voters does not campaign", () => {
    const raft = new Raft(4, []);
    expect([raft.electionTimeout().messages, raft.phase]).toEqual([[], "follower"]);
  });

  it("rejects invalid options, memberships and snapshots", () => {
    expect(() => new Raft(1, [1], { window: -1 })).toThrow(
      new RangeError("window must be at least 0: -1"),
    );
    expect(() => new Raft(1, [1]).changeMembers({ voters: [], learners: [2] })).toThrow(
      new RangeError("a cluster needs at least one voter"),
    );
    expect(() => new Raft(1, [1]).compact(3, "")).toThrow(
      new RangeError("entry 3 is not committed yet"),
    );
  });

  it("refuses to recover from a disk with missing entries", () => {
    const records: readonly DiskRecord[] = [
      { kind: "entries", after: 2, entries: [{ index: 3, term: 1, kind: "no-op" }] },
    ];
    expect(() => Raft.recover(1, [1], records)).toThrow(
      new Error("gap in the log records: entry 2 is missing"),
    );
  });

  it("throws instead of truncating a committed entry on a corrupt message", () => {
    const raft = new Raft(2, [1, 2, 3]);
    const append = { kind: "append", to: [2], after: { index: 0, term: 0 }, round: 0 } as const;
    const [old, other] = [1, 2].map((term) => ({ index: 1, term, kind: "no-op" }) as const);
    raft.receive(1, { ...append, term: 1, entries: [old!], commit: 1 });
    expect(() => raft.receive(3, { ...append, term: 2, entries: [other!], commit: 1 })).toThrow(
      new Error("entry 1 of term 2 conflicts with a committed entry"),
    );
  });
});
