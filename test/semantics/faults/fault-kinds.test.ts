/** Tests message and link faults, on models small enough to count their states manually. */
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import { always } from "../../../models/language/protocol.ts";
import { searchCounts, graph, logged, mail, statusOf, stepsOf } from "../../support/toys.ts";

const neverReads = (log: readonly number[]) =>
  always(logged, ({ reader }) => reader.join() !== String(log));

describe("message loss", () => {
  it("lets each message be delivered or dropped, and a drop charges the budget", async () => {
    expect(await searchCounts(mail([[1]], { faults: { drop: 1 } }))).toEqual([3, 3, 2]);
    expect(await searchCounts(mail([[1, 2]], { faults: { drop: 1 } }))).toEqual([9, 11, 3]);
  });

  it("removes a message from a set network forever", async () => {
    const takes = ({ length }: readonly number[]): boolean => length < 1;
    const model = mail([[1]], { takes, network: "set", faults: { drop: { Note: 1 } } });
    expect(await searchCounts(model)).toEqual([4, 4, 3]);
  });

  it("drops only the head of a FIFO queue", async () => {
    const model = mail([[1, 2]], { network: "fifo", faults: { drop: 1 } });
    expect(await searchCounts(model)).toEqual([6, 6, 3]);
  });
});

describe("a duplicated message", () => {
  it("has one more copy, and equal copies are interchangeable", async () => {
    const takes = ({ length }: readonly number[]): boolean => length < 2;
    expect(await searchCounts(mail([[1]], { takes, faults: { duplicate: 1 } }))).toEqual([5, 5, 4]);
  });

  it("is placed directly behind the original in a FIFO queue", async () => {
    const properties = { between: neverReads([1, 2, 1]), behind: neverReads([1, 1, 2]) };
    const faults = { duplicate: 1 };
    const report = await check(mail([[1, 2]], { network: "fifo", faults, properties }), {
      goOn: true,
    });
    expect(statusOf(report)).toEqual({ between: "holds", behind: "violated at 5" });
    expect(stepsOf(report)).toEqual([
      "reader duplicate Note 1 from sender",
      "reader deliver Note 1 from sender",
      "reader deliver Note 1 from sender",
      "reader deliver Note 2 from sender",
    ]);
  });

  it.each(["set", "latest"] as const)("is rejected in a %s network", async (network) => {
    await expect(check(mail([[1]], { network, faults: { duplicate: 1 } }))).rejects.toThrow(
      "faults.duplicate: a set network already redelivers messages, and latest keeps one copy of each",
    );
  });
});

describe("a network that keeps the latest message", () => {
  it("overwrites earlier messages of the same sender", async () => {
    const first = neverReads([1]);
    const both = neverReads([2, 3]);
    const properties = { first, both };
    const report = await check(mail([[1, 2], [3]], { network: "latest", properties }), {
      goOn: true,
    });
    expect(statusOf(report)).toEqual({ first: "holds", both: "violated at 3" });
  });
});

describe("a partition", () => {
  it("isolates any subset of nodes, and can heal each time", async () => {
    expect(await searchCounts(graph({}, { walkers: 3, faults: { partition: 1 } }))).toEqual([
      5, 7, 3,
    ]);
    expect(await searchCounts(graph({}, { walkers: 3, faults: { partition: 2 } }))).toEqual([
      10, 20, 4,
    ]);
  });

  it("has twice as many variants if it is one-way", async () => {
    expect(await searchCounts(graph({}, { walkers: 3, faults: { oneWay: 1 } }))).toEqual([
      8, 13, 3,
    ]);
  });

  it("isolates only the listed subsets", async () => {
    const faults = { partition: { times: 1, sides: [["walker1"]] } };
    expect(await searchCounts(graph({}, { walkers: 3, faults }))).toEqual([3, 3, 3]);
  });

  it("is rejected if it names unknown nodes", async () => {
    const faults = { oneWay: { times: 1, sides: [["walker1", "talker"]] } };
    await expect(check(graph({}, { walkers: 3, faults }))).rejects.toThrow(
      'faults.oneWay.sides: unknown node "talker"',
    );
  });

  it("delays the messages in flight in the blocked direction", async () => {
    const parted = (side: string) => ({ oneWay: { times: 1, sides: [[side]] } });
    // The message is delivered before the partition, after the heal, or during it if only the other
    // direction is blocked.
    expect(await searchCounts(mail([[1]], { faults: parted("sender") }))).toEqual([6, 7, 4]);
    expect(await searchCounts(mail([[1]], { faults: parted("reader") }))).toEqual([6, 8, 4]);
  });
});
