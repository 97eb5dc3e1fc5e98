import { describe, expect, it } from "vitest";
import {
  atLeast,
  contentsOf,
  dropVotes,
  hasVoted,
  highest,
  leaderOf,
  type NodeId,
} from "../../../models/language/protocol.ts";

const [ann, bob, eve] = ["ann", "bob", "eve"] as [NodeId, NodeId, NodeId];
const votes = new Set([
  { by: ann, round: 1, value: "a" },
  { by: bob, round: 1, value: "a" },
  { by: bob, round: 2, value: "a" },
  { by: eve, round: 2, value: "b" },
]);
const countOf = (set: ReadonlySet<object>, selector: unknown): number =>
  [1, 2, 3, 4, 5].filter((threshold) => atLeast(threshold, set, selector as object)).length;

describe("atLeast", () => {
  it.each([
    [4, undefined],
    [3, "a"],
    [0, null],
    [2, { round: 2 }],
    [1, { round: 2, value: "a" }],
    [2, ({ round }: { round: number }) => round < 2],
    [0, (vote: object) => "by" in vote],
  ])("counts %i votes for %o", (count, selector) => {
    expect(countOf(votes, selector)).toBe(count);
  });

  it("compares a record with the value if it has the same fields, also beside a null", () => {
    const relayed = { by: eve, value: "a" };
    const relays = new Set([
      { by: ann, value: null },
      { by: bob, value: relayed },
    ]);
    expect(countOf(relays, { ...relayed })).toBe(1);

    const locks = new Set([{ by: ann, round: 2, value: { round: 1 } }]);
    expect([1, 2].map((round) => countOf(locks, { round }))).toEqual([1, 0]);
  });

  it("does not take a null for the value that has the vote's round", () => {
    const nil = { by: ann, round: 1, value: null };
    const locks = new Set([nil, { by: bob, round: 2, value: { round: 1 } }]);
    expect([new Set([nil]), locks].map((set) => countOf(set, { round: 1 }))).toEqual([0, 1]);
    expect(hasVoted(locks, ann, { round: 1 })).toBe(false);
    expect(countOf(locks, { round: 1, value: null })).toBe(1);
    expect([...dropVotes(locks, { round: 1 })].map(({ by }) => by)).toEqual([bob]);
  });

  it.each([null, { round: 1 }])("asks for a function if the values are text and %o", (value) => {
    const mixed = new Set([...votes, { by: eve, round: 1, value }]);
    expect(() => countOf(mixed, { round: 1 })).toThrow("a function to select");
    expect(() => hasVoted(mixed, ann, { round: 1 })).toThrow("a function to select");
  });

  it("selects by fields whose names also occur within the value", () => {
    const block = { round: 1, value: "a" };
    const blocks = new Set([{ by: ann, round: 2, value: block }]);
    const selectors = [{ round: 2 }, { round: 2, value: block }, { ...block }, { round: 1 }];
    expect(selectors.map((selector) => countOf(blocks, selector))).toEqual([1, 1, 1, 0]);
  });

  it("takes the type of the value as its type argument", () => {
    const locks = new Set([{ by: ann, value: { round: 1 } }]);
    expect(atLeast<string>(3, votes, "a")).toBe(true);
    expect(atLeast<{ round: number }>(1, locks, { round: 1 })).toBe(true);
  });

  it.each([
    ["a", "votes with a field value"],
    [{ view: 1 }, "fields that the votes have"],
    [{ by: ann, round: 1 }, "other than by"],
  ])("rejects %o for votes that have only a round", (selector, message) => {
    expect(() => countOf(new Set([{ by: ann, round: 1 }]), selector)).toThrow(message);
  });
});

it("hasVoted looks only at the selected votes of the node", () => {
  const nodes = [ann, bob, eve];
  expect(nodes.filter((node) => hasVoted(votes, node, { round: 2 }))).toEqual([bob, eve]);
  expect(nodes.filter((node) => hasVoted(votes, node, "a"))).toEqual([ann, bob]);
  expect(nodes.filter((node) => hasVoted(new Set([bob]), node))).toEqual([bob]);
});

it("dropVotes returns the other votes, and leaves its argument as it is", () => {
  const all = [...votes];
  expect([...dropVotes(votes, { round: 1 })]).toEqual(all.slice(2));
  expect([...dropVotes(votes, ({ value }) => value === "b")]).toEqual(all.slice(0, 3));
  expect([...votes]).toEqual(all);
});

it("highest returns the first item of the highest rank, or null without any", () => {
  const latest = highest(
    votes,
    (vote) => vote,
    ({ round }) => round,
  );
  expect(latest).toEqual({ round: 2, value: "a" });
  expect(
    highest(
      votes,
      ({ round }) => round - 1,
      (item) => -item,
    ),
  ).toBe(0);
  expect(highest(votes, () => undefined, Number)).toBeNull();
});

it("contentsOf lists equal contents once", () => {
  expect([...contentsOf(dropVotes(votes, { round: 2 }))]).toEqual([{ round: 1, value: "a" }]);
});

it("leaderOf takes the nodes in turn, and rejects a round that is no natural number", () => {
  expect([0, 1, 2].map((round) => leaderOf(round, [ann, bob]))).toEqual([ann, bob, ann]);
  for (const round of [-1, -2, 0.5])
    expect(() => leaderOf(round, [ann, bob])).toThrow("a round from 0 on");
  expect(() => leaderOf(0, [])).toThrow("a list of nodes");
});
