/** Tests the `lossy` reduction, in which any message may be lost, on small countable models. */
import { describe, expect, it } from "vitest";
import { check, replay, type Trace } from "../../../checks/index.ts";
import twoPhaseCommit from "../../../models/commit/two-phase-commit.ts";
import {
  always,
  atQuiescence,
  noDeadlock,
  sometimes,
  type NetworkKind,
} from "../../../models/language/protocol.ts";
import { searchCounts, logged, mail, statusOf, stepsOf } from "../../support/toys.ts";

const lossy = true;
const inOrder = ["fifo", "queue"] as const;

/** Checks two-phase commit in one scenario, and continues the search after a violation. */
const commit = (scenario: object) => {
  const only = { parameters: { participants: 3 }, ...scenario };
  return check({ ...twoPhaseCommit, bugs: {}, scenarios: { only } }, { goOn: true });
};

describe("a lossy queue", () => {
  it.each(inOrder)(
    "may deliver any queued message, losing all earlier ones: %s",
    async (network) => {
      // The four states: the log of received messages is [], [1], [2] or [1, 2].
      expect(await searchCounts(mail([[1, 2]], { network, lossy }))).toEqual([4, 4, 3]);
      // With message loss as explicit drop actions, states also differ in which messages are still
      // queued.
      const faults = { drop: Infinity };
      expect(await searchCounts(mail([[1, 2]], { network, faults }))).toEqual([7, 7, 3]);
    },
  );

  it("delivers the first of equal messages, which subsumes delivering a later copy", async () => {
    // The seven reachable logs of received messages: empty, 1, 2, 12, 11, 21 and 121.
    expect(await searchCounts(mail([[1, 2, 1]], { network: "queue", lossy }))).toEqual([7, 7, 4]);
  });

  it.each(inOrder)(
    "has no head-of-line blocking by a message that its rule rejects: %s",
    async (network) => {
      const takes = (_: readonly number[], note: number): boolean => note === 2;
      expect(await searchCounts(mail([[1, 2]], { network, lossy, takes }))).toEqual([2, 2, 2]);
    },
  );

  it("lists lost messages on the delivery that skips them, not as separate actions", async () => {
    const properties = { first: always(logged, ({ reader: [log = []] }) => log[0] !== 3) };
    const letters = mail([[1, 2, 3]], { network: "queue", lossy, properties });
    const report = await check(letters);
    expect(stepsOf(report)).toEqual(["reader deliver Note 3 from sender"]);
    expect(report.counterexample).toMatchObject({
      faults: 0,
      pending: [],
      steps: [{ lost: [1, 2].map((note) => ({ tag: "Note", payload: { note } })) }],
    });
    const { outcome, story } = replay(letters, JSON.parse(JSON.stringify(report)) as Trace);
    expect(outcome).toBe("violates");
    expect(story.replaceAll(/\s+[│●]?\s*/g, " ")).toContain(
      "after the loss of Note {note: 1}, Note {note: 2}",
    );
  });
});

describe("a message in flight on a lossy network", () => {
  const unread = ({ reader }: { readonly reader: readonly (readonly number[])[] }): boolean =>
    reader[0]!.length === 1;
  const properties = {
    rests: atQuiescence(logged, unread),
    ends: noDeadlock(logged, unread),
    reads: sometimes(logged, unread),
  };

  it.each<NetworkKind>(["bag", "set", "fifo", "queue", "latest"])(
    "does not prevent quiescence or deadlock: %s",
    async (network) => {
      const takes = ({ length }: readonly number[]): boolean => length === 0;
      const sure = await check(mail([[1]], { network, takes, properties }));
      expect(statusOf(sure)).toEqual({ rests: "holds", ends: "holds", reads: "met at 2" });
      const unsure = mail([[1]], { network, takes, lossy, properties });
      expect(statusOf(await check(unsure, { goOn: true }))).toEqual({
        rests: "violated at 1",
        ends: "violated at 1",
        reads: "met at 2",
      });
    },
  );

  it.each<[NetworkKind, number]>([
    ["bag", 6_623],
    ["set", 2_967],
    ["latest", 6_623],
  ])("can block two-phase commit, without adding any states: %s", async (network, states) => {
    expect(await commit({ network })).toMatchObject({ verdict: "holds-within-bounds", states });
    expect(await commit({ network, lossy })).toMatchObject({ property: "nobody-blocked", states });
  });
});

describe("a lossy scenario is rejected", () => {
  it("with a perfect failure detector, which would wait for lost messages", async () => {
    await expect(commit({ lossy, perfect: ["CoordinatorTimeout"] })).rejects.toThrow(
      "scenario only: lossy: a lost message stays in flight, so a timer in perfect",
    );
  });

  it.each([
    [{ faults: { drop: 1 } }, "lossy: any message may be lost already; leave out faults.drop"],
    [{ lossy: false }, "lossy: expected true, actual false"],
  ])("with the invalid setting %j", async (more, message) => {
    await expect(check(mail([[1]], { lossy, ...(more as object) }))).rejects.toThrow(message);
  });
});
