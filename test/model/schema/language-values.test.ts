import { Schema as S } from "@effect/schema";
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
  termAt,
  vocabulary,
} from "../../../models/language/protocol.ts";

describe("maps of the language", () => {
  it("are new ones, whose other entries stay", () => {
    const counts = each(["a", "b"], 0);
    expect([...put(counts, "b", 2)]).toEqual([
      ["a", 0],
      ["b", 2],
    ]);
    expect([...counts.values()]).toEqual([0, 0]);
  });
});

describe("a log", () => {
  const log = [1, 1, 3];

  it("has the term 0 before its first entry and after its last", () => {
    expect([0, 1, 3, 4].map((index) => termAt(log, index))).toEqual([0, 1, 3, 0]);
    expect([lastTerm(log), lastTerm([])]).toEqual([3, 0]);
  });

  it("shares the entries before the first different one with another", () => {
    expect(commonLength(log, [1, 1, 2, 3])).toBe(2);
    expect(commonLength(log, [1, 1, 3, 3])).toBe(3);
    expect(commonLength([{ term: 2 }], [{ term: 2 }, { term: 2 }])).toBe(1);
  });

  it("is judged by its last term, then by its length", () => {
    const candidates = [
      { lastIndex: 1, lastTerm: 4 },
      { lastIndex: 3, lastTerm: 3 },
      { lastIndex: 2, lastTerm: 3 },
      { lastIndex: 9, lastTerm: 2 },
    ];
    expect(candidates.map((last) => isUpToDate(last, log))).toEqual([true, true, false, false]);
  });

  it("is truncated at a conflict, and not by entries that it has", () => {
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

  it("stands for every other node of the role, and no more", async () => {
    const { verdict, states } = await check(asking);
    // Each of three nodes has asked nobody, or one of two.
    expect([verdict, states]).toEqual(["holds-within-bounds", 3 ** 3]);
  });
});
