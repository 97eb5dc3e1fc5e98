/** The delivery semantics of each kind of network. */
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import { always, sometimes } from "../../../models/language/protocol.ts";
import { searchCounts, logged, mail, stepsOf } from "../../support/toys.ts";

const writes = (...log: readonly number[]) =>
  sometimes(logged, ({ reader }) => JSON.stringify(reader[0]) === JSON.stringify(log));
const neverWrites = (note: number) => always(logged, ({ reader }) => !reader[0]?.includes(note));

describe("a bag (multiset) network", () => {
  it("is the default network", async () => {
    const [named, unnamed] = [mail([[1, 2]], { network: "bag" }), mail([[1, 2]])];
    expect(await searchCounts(named)).toEqual(await searchCounts(unnamed));
  });

  it("delivers in any order, even between one pair of nodes", async () => {
    const properties = { kept: writes(1, 2), swapped: writes(2, 1) };
    const report = await check(mail([[1, 2]], { properties }));
    expect(report).toMatchObject({ verdict: "holds-within-bounds", states: 5, generated: 5 });
  });

  it("delivers each message once", async () => {
    const report = await check(mail([[1]], { properties: { twice: writes(1, 1) } }));
    expect(report).toMatchObject({ verdict: "vacuous", states: 2 });
  });

  it("delivers two equal copies one by one, as one action each", async () => {
    expect(await searchCounts(mail([[1, 1]]))).toEqual([3, 3, 3]);
  });

  it("distinguishes equal messages of two senders", async () => {
    expect(await searchCounts(mail([[1], [1]]))).toEqual([4, 5, 3]);
  });

  it("keeps messages that are not accepted yet", async () => {
    const takes = (log: readonly number[], note: number) => note === 2 || log.includes(2);
    const properties = { late: writes(2, 1) };
    const report = await check(mail([[1, 2]], { takes, properties }));
    expect(report).toMatchObject({ verdict: "holds-within-bounds", states: 3, generated: 3 });
  });
});

describe("a set network", () => {
  it("can redeliver a message any number of times", async () => {
    expect(await searchCounts(mail([[1]], { network: "set" }))).toEqual([5, 5, 5]);
  });

  it("holds two equal messages as one", async () => {
    const [once, twice] = [mail([[1]], { network: "set" }), mail([[1, 1]], { network: "set" })];
    expect(await searchCounts(twice)).toEqual(await searchCounts(once));
  });

  it("delivers two messages in every sequence of up to four deliveries", async () => {
    expect(await searchCounts(mail([[1, 2]], { network: "set" }))).toEqual([31, 31, 5]);
  });
});

describe("a FIFO network", () => {
  it("keeps the order for each pair of nodes", async () => {
    const properties = { kept: writes(1, 2) };
    const report = await check(mail([[1, 2]], { network: "fifo", properties }));
    expect(report).toMatchObject({ verdict: "holds-within-bounds", states: 3, generated: 3 });
  });

  it('can be the default ("*") for all message types without an explicit network', async () => {
    const all = [{ "*": "fifo" }, "fifo", { "*": "fifo", Note: "bag" }, "bag"] as const;
    const [others, every, named, bag] = await Promise.all(
      all.map((network) => searchCounts(mail([[1, 2]], { network }))),
    );
    expect([others, named]).toEqual([every, bag]);
    expect(others).not.toEqual(named);
  });

  it("guarantees no order between two senders", async () => {
    expect(await searchCounts(mail([[1, 2], [3]], { network: "fifo" }))).toEqual([9, 9, 4]);
  });

  it("delivers equal copies one after the other", async () => {
    expect(await searchCounts(mail([[1, 1, 1]], { network: "fifo" }))).toEqual([4, 4, 4]);
  });

  it("discards a head that is not accepted, as a separate action", async () => {
    const takes = (_: readonly number[], note: number) => note === 2;
    const properties = { never: neverWrites(2) };
    const report = await check(mail([[1, 2]], { network: "fifo", takes, properties }));
    expect(stepsOf(report)).toEqual([
      "reader discard Note 1 from sender",
      "reader deliver Note 2 from sender",
    ]);
    expect(report).toMatchObject({ states: 3, generated: 3, depth: 3 });
  });

  it("discards nothing behind the head", async () => {
    const takes = (_: readonly number[], note: number) => note === 2;
    expect(await searchCounts(mail([[2, 1]], { network: "fifo", takes }))).toEqual([3, 3, 3]);
  });
});

describe("a blocking queue network", () => {
  it("keeps the order for each pair of nodes", async () => {
    expect(await searchCounts(mail([[1, 2], [3]], { network: "queue" }))).toEqual([9, 9, 4]);
  });

  it("blocks until its head is accepted", async () => {
    // Message 1 is accepted only after message 3, which comes from another sender.
    const takes = (log: readonly number[], note: number) => note !== 1 || log.includes(3);
    const properties = { late: writes(3, 1, 2) };
    const report = await check(mail([[1, 2], [3]], { network: "queue", takes, properties }));
    expect(report).toMatchObject({ verdict: "holds-within-bounds", states: 4, generated: 4 });
  });

  it("is quiescent if its head is never accepted", async () => {
    const takes = (): boolean => false;
    expect(await searchCounts(mail([[1, 2]], { network: "queue", takes }))).toEqual([1, 1, 1]);
  });
});
