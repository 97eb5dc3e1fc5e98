import { describe, expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import {
  always,
  appendAfter,
  become,
  commonLength,
  each,
  isUpToDate,
  lastTerm,
  Peer,
  put,
  Schema as S,
  termAt,
  vocabulary,
} from "../../../models/language/protocol.ts";

describe("map helpers of the model language", () => {
  it("return a new map and leave the original unchanged", () => {
    const counts = each(["a", "b"], 0);
    expect([...put(counts, "b", 2)]).toEqual([
      ["a", 0],
      ["b", 2],
    ]);
    expect([...counts.values()]).toEqual([0, 0]);
  });
});

describe("a Raft log", () => {
  const log = [1, 1, 3];

  it("has term 0 before its first entry and after its last", () => {
    expect([0, 1, 3, 4].map((index) => termAt(log, index))).toEqual([0, 1, 3, 0]);
    expect([lastTerm(log), lastTerm([])]).toEqual([3, 0]);
  });

  it("shares a common prefix with another log up to the first difference", () => {
    expect(commonLength(log, [1, 1, 2, 3])).toBe(2);
    expect(commonLength(log, [1, 1, 3, 3])).toBe(3);
    expect(commonLength([{ term: 2 }], [{ term: 2 }, { term: 2 }])).toBe(1);
  });

  it("is compared for up-to-dateness by last term, then by length", () => {
    const candidates = [
      { lastIndex: 1, lastTerm: 4 },
      { lastIndex: 3, lastTerm: 3 },
      { lastIndex: 2, lastTerm: 3 },
      { lastIndex: 9, lastTerm: 2 },
    ];
    expect(candidates.map((last) => isUpToDate(last, log))).toEqual([true, true, false, false]);
  });

  it("is truncated by conflicting entries, but not by entries that it already has", () => {
    expect(appendAfter(log, 1, [1])).toBe(log);
    expect(appendAfter(log, 3, [])).toBe(log);
    expect(appendAfter(log, 1, [2])).toEqual([1, 2]);
    expect(appendAfter(log, 2, [3, 3])).toEqual([1, 1, 3, 3]);
  });
});

describe("a field of type Peer", () => {
  const { model, observe, rules } = vocabulary({
    parameters: S.Struct({}),
    roles: {
      node: { state: S.Struct({ asked: S.NullOr(Peer) }), timers: { Ask: { peer: Peer } } },
      other: { state: S.Struct({}) },
    },
  });
  const asked = observe({ node: ({ asked }) => asked });
  const asking = model({
    name: "asking",
    source: "none",
    population: () => ({ node: 3, other: 1 }),
    initial: { node: () => [become({ asked: null })], other: () => [become({})] },
    rules: {
      node: rules.node({ Ask: (node, { peer }) => (node.asked ? null : become({ asked: peer })) }),
      other: {},
    },
    properties: {
      "another-node": always(asked, ({ node }) =>
        node.every((peer, at) => peer !== `node${at + 1}` && peer !== "other"),
      ),
    },
    scenarios: { only: { parameters: {} } },
  });

  it("ranges over exactly the other nodes of the same role", async () => {
    const { verdict, states } = await check(asking);
    // Each of the three nodes has chosen no peer yet, or one of its two peers.
    expect([verdict, states]).toEqual(["holds-within-bounds", 3 ** 3]);
  });
});
