/** Scenarios in which any message may never arrive, on models that can be counted by hand. */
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
import { figures, logged, mail, statusOf, stepsOf } from "../../support/toys.ts";

const lossy = true;
const inOrder = ["fifo", "queue"] as const;

/** Checks two-phase commit in one scenario, and goes on beyond a violation. */
const commit = (scenario: object) => {
  const only = { parameters: { participants: 3 }, ...scenario };
  return check({ ...twoPhaseCommit, bugs: {}, scenarios: { only } }, { goOn: true });
};

describe("a lossy queue", () => {
  it.each(inOrder)(
    "may deliver any of its messages, and never those before: %s",
    async (network) => {
      // Nothing read, 1, 2, and both in order.
      expect(await figures(mail([[1, 2]], { network, lossy }))).toEqual([4, 4, 3]);
      // Where each loss is an action, what is left of the queue counts, too.
      const faults = { drop: Infinity };
      expect(await figures(mail([[1, 2]], { network, faults }))).toEqual([7, 7, 3]);
    },
  );

  it("delivers the first of equal messages, after which all else can still happen", async () => {
    // Nothing, 1, 2, 12, 11, 21 and 121.
    expect(await figures(mail([[1, 2, 1]], { network: "queue", lossy }))).toEqual([7, 7, 4]);
  });

  it.each(inOrder)("is not held up by a message that its rule declines: %s", async (network) => {
    const takes = (_: readonly number[], note: number): boolean => note === 2;
    expect(await figures(mail([[1, 2]], { network, lossy, takes }))).toEqual([2, 2, 2]);
  });

  it("says in a trace what a delivery has lost, and no loss is an action", async () => {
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

describe("a message that may never arrive", () => {
  const unread = ({ reader }: { readonly reader: readonly (readonly number[])[] }): boolean =>
    reader[0]!.length === 1;
  const properties = {
    rests: atQuiescence(logged, unread),
    ends: noDeadlock(logged, unread),
    reads: sometimes(logged, unread),
  };

  it.each<NetworkKind>(["bag", "set", "fifo", "queue", "latest"])(
    "keeps no run from its end: %s",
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
  ])("blocks two-phase commit without one more state: %s", async (network, states) => {
    expect(await commit({ network })).toMatchObject({ verdict: "holds-within-bounds", states });
    expect(await commit({ network, lossy })).toMatchObject({ property: "nobody-blocked", states });
  });
});

describe("a lossy scenario is refused", () => {
  it("with a timer that would wait for what is lost", async () => {
    await expect(commit({ lossy, perfect: ["CoordinatorTimeout"] })).rejects.toThrow(
      "scenario only: lossy: a lost message stays in flight, so a timer in perfect",
    );
  });

  it.each([
    [{ faults: { drop: 1 } }, "lossy: any message may be lost already; leave out faults.drop"],
    [{ lossy: false }, "lossy: expected true, actual false"],
  ])("with %j", async (more, message) => {
    await expect(check(mail([[1]], { lossy, ...(more as object) }))).rejects.toThrow(message);
  });
});
