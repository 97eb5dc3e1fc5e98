/**
 * Tests that "proved" covers all sizes: a function that may learn a size or a position is decided
 * exactly, refused, or reported as sampled.
 */
import { join } from "node:path";
import { match, P } from "ts-pattern";
import { describe, expect, it } from "vitest";
import { prove } from "../../../checks/index.ts";
import { always, atLeast, equal, type Model } from "../../../models/language/protocol.ts";
import { root, strategosHere } from "../../cli/strategos.ts";
import { unwrapped } from "../../support/unwrapped.ts";
import { type Broadcast, finalityWith, finals, observe, onVote, to } from "./quorum-vote.ts";
import type { VoteContext } from "./quorum-vote.ts";

type Final = "a" | "b" | null;
type Node = Parameters<typeof onVote>[0];
type Sender = VoteContext["self"];
type Guard = (from: Sender, context: VoteContext, node: Node) => boolean;
type Predicate = (nodes: readonly Final[]) => boolean;

const HERE = /test\/proofs\/prove\/all-sizes\.full\.test\.ts:\d+/;
/** The extraction does not depend on the condition, and this one needs no cross-check of note. */
const CHEAP = { assume: "n = 2, t = 0" };

/** A validator declines the votes for which a guard is false. */
const guardedBy = (guard: Guard): Model =>
  finalityWith((node, event, context) =>
    guard(event.from, context, node) ? onVote(node, event, context) : null,
  );

const sending = (broadcast: Broadcast): Model => finalityWith(onVote, broadcast);

const sendingTo = (receivers: (context: VoteContext) => readonly Sender[]): Model =>
  sending((context, value) => [to(receivers(context), "Vote", { value })]);

const claiming = (predicates: Readonly<Record<string, Predicate>>): Model => ({
  ...finalityWith(),
  properties: Object.fromEntries(
    Object.entries(predicates).map(([name, holds]) => [
      name,
      always(finals, ({ validator }) => holds(validator)),
    ]),
  ),
});

const statusesOf = ({ properties }: Awaited<ReturnType<typeof prove>>) =>
  Object.fromEntries(properties.map(({ name, status }) => [name, status]));

const allOf = (names: object, status: string) =>
  Object.fromEntries(Object.keys(names).map((name) => [name, status]));

const LIMITS = { peers: 128 };
let visited = 0;
const isNextAllowed = (): boolean => visited++ < 120;

describe("a rule that depends on the size or on a position", () => {
  it.each<[string, Model]>([
    ["a committee", guardedBy((from, { everyone }) => [...everyone].slice(0, 64).includes(from))],
    ["an index", sendingTo(({ peers }) => peers.filter((_, index) => index < 100))],
    ["a setting", sendingTo(({ peers }) => peers.filter((_, index) => index < LIMITS.peers))],
    ["a computed limit", sendingTo(({ peers }) => Array.from(peers).slice(0, 2 ** 9))],
    ["a limit beyond all samples", sendingTo(({ peers }) => [...peers].slice(0, 50_000))],
    [
      "a parameter",
      sendingTo(({ peers, parameters }) => [...new Set(peers)].slice(0, parameters.seats)),
    ],
    [
      "a counter in a closure",
      sendingTo(({ peers }) => {
        let count = 0;
        return peers.filter(() => count++ < 200);
      }),
    ],
    [
      "a counter in the module",
      sendingTo(({ peers }) => {
        visited = 0;
        return peers.filter(isNextAllowed);
      }),
    ],
    ["one position", guardedBy((from, { everyone }) => [...everyone].indexOf(from) !== 77)],
    ["a quotient", sendingTo(({ peers }) => peers.filter((_, index) => index / 64 < 32))],
    ["a power", sendingTo(({ peers }) => [...peers].slice(0, Math.pow(10, 4)))],
    ["a hash", guardedBy((from) => (Number(from.slice(9)) * 7 + 3) % 211 !== 0)],
    ["one size", guardedBy((_, { peers }) => [...peers].length !== 63)],
    ["a mapped length", guardedBy((_, { peers }) => peers.map(() => 1).length < 300)],
    [
      "JSON",
      guardedBy((_, { peers }) => JSON.stringify([...peers]).length < "x".repeat(3).length ** 8),
    ],
    ["a sender's name", guardedBy((from) => from !== "validator57")],
    ["its own name", guardedBy((_, { self }) => !equal(self, "validator57"))],
    ["the number in an id", guardedBy((from) => Number(from.slice(9)) <= 256)],
    ["the length of an id", guardedBy((_, { self }) => self.length < 13)],
    ["one value of a threshold", guardedBy((_, { parameters }) => parameters.quorum !== 57)],
    ["a threshold's valueOf", guardedBy((_, { parameters }) => parameters.quorum.valueOf() !== 90)],
  ])("is refused with its line: %s", async (_, model) => {
    await expect(prove(model)).rejects.toThrow(HERE);
  });

  it("is refused with the line of the operation, and the supported form", async () => {
    const line = Number(/:(\d+):\d+\)?$/m.exec(new Error().stack!)![1]);
    const model = guardedBy((from, { everyone }) => {
      const all = [...everyone];
      return all.indexOf(from) < 64;
    });
    await expect(prove(model)).rejects.toThrow(
      `.test.ts:${line + 3}): it calls indexOf on a list of nodes; use some, every`,
    );
  });

  it.each<[string, (nodes: number) => number]>([
    ["capped", (nodes) => Math.min(nodes, 5000)],
    ["different at one size", (nodes) => (nodes === 57 ? 56 : nodes)],
  ])("is refused if it is a population that is %s", async (_, count) => {
    const population = (given: unknown) => ({
      validator: count((given as { nodes: number }).nodes),
    });
    await expect(prove({ ...finalityWith(), population })).rejects.toThrow(/^population \(/);
  });

  it("leaves a property unknown if it is its observation", async () => {
    const hiding = observe({
      validator: ({ final }, { self }) => (self === "validator80" ? "b" : final && "a"),
    });
    const claim = always(hiding, ({ validator }) => !validator.includes("b"));
    const report = await prove({ ...finalityWith(), properties: { claim } });
    expect(report.properties).toMatchObject([
      { status: "unknown", reason: expect.stringMatching(HERE) },
    ]);
  });
});

describe("a rule that is right at every size", () => {
  it.each<[string, Model]>([
    ["a spread", sendingTo(({ peers }) => [...peers])],
    ["a filter", sendingTo(({ nodes, self }) => nodes.validator.filter((node) => node !== self))],
    [
      "a message each",
      sending(({ peers }, value) => peers.map((peer) => to(peer, "Vote", { value }))),
    ],
    ["a test of membership", guardedBy((from, { peers }) => peers.some((peer) => peer === from))],
    [
      "a shifted threshold",
      guardedBy(
        (_, { parameters }, { votes }) => !atLeast({ ...parameters }.quorum + 1, votes, "a"),
      ),
    ],
    [
      "ts-pattern",
      guardedBy((_, __, node) =>
        match(node)
          .with({ final: null }, () => true)
          .with({ final: P.union("a", "b") }, () => false)
          .exhaustive(),
      ),
    ],
  ])("is proved without assumptions if it uses %s", async (_, model) => {
    const report = await prove(model, CHEAP);
    expect([report.verdict, report.sampled, report.assumptions]).toEqual(["proved", undefined, []]);
  });

  it.each<[string, Model]>([
    ["an index", sendingTo(({ peers }) => peers.filter((_, index) => index >= 0))],
    ["the order", sendingTo(({ peers }) => [...peers].toSorted())],
    ["a threshold", guardedBy((_, { parameters }) => parameters.quorum >= 0)],
    [
      "whether a list is empty",
      guardedBy((from, { peers }) => peers.some((peer) => peer !== from) || true),
    ],
  ])("passes as sampled if it reads %s", async (_, model) => {
    expect(await prove(model, CHEAP)).toMatchObject({
      verdict: "proved",
      sampled: [{ property: null, place: expect.stringMatching(HERE) }],
      assumptions: [expect.stringContaining("sampled")],
    });
  });
});

const count = (nodes: readonly Final[], block: Final): number =>
  nodes.filter((final) => final === block).length;

const countInLoop = (nodes: readonly Final[], block: Final): number => {
  let sum = 0;
  for (const final of nodes) if (final === block) sum++;
  return sum;
};

/** Whether so many different nodes have finalised a block, by nested quantifiers. */
const hasDistinct = (nodes: readonly Final[], wanted: string, after = -1): boolean =>
  wanted === "" ||
  nodes.some(
    (final, index) =>
      index > after && final === wanted[0] && hasDistinct(nodes, wanted.slice(1), index),
  );

describe("a property that counts nodes", () => {
  it("is violated at the least size that has two camps of six", async () => {
    const model = claiming({ camps: (nodes) => count(nodes, "a") < 6 || count(nodes, "b") < 6 });
    const report = await prove(model, { thresholds: { quorum: "2t + 1" } });
    expect(report.properties).toMatchObject([
      { status: "violated", sizes: [{ n: 12, t: 0, f: 0 }] },
    ]);
  });

  it("is violated exactly where its arithmetic says", async () => {
    const model = claiming({
      exact: (nodes) => count(nodes, "a") !== 11,
      sum: (nodes) => nodes.reduce((sum, final) => sum + (final === null ? 0 : 2), 0) < 17,
      ratio: (nodes) => count(nodes, null) === 0 || count(nodes, "a") < 9 * count(nodes, null),
      third: (nodes) => 2 * Math.floor(count(nodes, "a") / 3) + 1 < 7,
      share: (nodes) => !nodes.includes(null) || count(nodes, "a") / nodes.length <= 0.8,
    });
    const { properties } = await prove(model, { assume: "t = 0" });
    expect(properties.map(({ sizes }) => sizes[0]?.n)).toEqual([11, 9, 10, 9, 6]);
  });

  it("is proved without assumptions in each supported form", async () => {
    const forms: Record<string, Predicate> = {
      camps: (nodes) => count(nodes, "a") < 6000 || count(nodes, "b") < 6,
      half: (nodes) => count(nodes, "a") <= nodes.length / 2 || !nodes.includes("b"),
      thirds: (nodes) =>
        count(nodes, "a") < Math.ceil((nodes.length * 2) / 3) ||
        count(nodes, null) <= nodes.length / 3,
      set: (nodes) => new Set(nodes.filter((final) => final !== null)).size <= 1,
      pairs: (nodes) =>
        nodes.every((left) => nodes.every((right) => !left || !right || left === right)),
      lengths: (nodes) =>
        count(nodes, "a") + count(nodes, null) === nodes.length || !nodes.includes("a"),
      loop: (nodes) => {
        for (const final of nodes) if (final === "a" && nodes.includes("b")) return false;
        return true;
      },
    };
    const report = await prove(claiming(forms));
    expect([statusesOf(report), report.sampled]).toEqual([allOf(forms, "proved"), undefined]);
  });

  it("never passes if it is false at some size, in a form that cannot be followed", async () => {
    const forms: Record<string, Predicate> = {
      loop: (nodes) => countInLoop(nodes, "a") < 7 || countInLoop(nodes, "b") < 7,
      exact: (nodes) => countInLoop(nodes, "a") !== 31 || countInLoop(nodes, "b") !== 47,
      large: (nodes) => countInLoop(nodes, "a") < 4000,
      nested: (nodes) => !hasDistinct(nodes, "aaaaaabbbbbb") && !hasDistinct(nodes, "bbbbbbaaaaaa"),
      text: (nodes) => !/a{20}/.test(nodes.join("")) || !/b{20}/.test(nodes.join("")),
      position: (nodes) => nodes[70] !== "a" || nodes[71] !== "b",
      share: (nodes) => count(nodes, "a") ** 1 / 50 < 1 || count(nodes, "b") ** 1 / 50 < 1,
    };
    const report = await prove(claiming(forms), { thresholds: { quorum: "2t + 1" } });
    expect(statusesOf(report)).toEqual({ ...allOf(forms, "unknown"), loop: "violated" });
    expect(report.properties[1]!.reason).toMatch(HERE);
  });

  it("passes as sampled if it is true, in a form that cannot be followed", async () => {
    const forms: Record<string, Predicate> = {
      first: (nodes) => nodes.filter(Boolean).every((final, _, all) => final === all[0]),
      loop: (nodes) => countInLoop(nodes, "a") < 6 || countInLoop(nodes, "b") < 6,
    };
    const followed: Predicate = (nodes) => !nodes.includes("a") || !nodes.includes("b");
    const report = await prove(claiming({ ...forms, followed }));
    expect([report.verdict, report.sampled?.map(({ property }) => property)]).toEqual([
      "proved",
      Object.keys(forms),
    ]);
  });
});

describe("a result that rests on a sample", () => {
  const file = join(root, "test/proofs/prove/quorum-vote.ts");

  it.each([
    [["prove"], /INCOMPLETE.*: agreement holds for all n > 3t/],
    [["bounds", "--for-all"], /INCOMPLETE.*: all properties hold for all n/],
    [["bounds", "--nodes", "13", "--traitors", "1"], /sampled‡/],
  ])("has status 3, names its line, and is not called proved: %j", async (words, verdict) => {
    const [command, ...flags] = words;
    const { status, out } = await strategosHere([command!, file, ...flags]);
    expect(status).toBe(3);
    expect(unwrapped(out)).toMatch(verdict);
    expect(out).toMatch(/quorum-vote\.ts:\d+\):\s+it\s+reads\s+\[startsWith\]/);
    expect(out).not.toContain("proved");
  });

  it("passes if the scenario accepts it, and is still reported as a sample", async () => {
    const model = claiming({
      loop: (nodes) => countInLoop(nodes, "a") < 6 || countInLoop(nodes, "b") < 6,
    });
    const scenarios = Object.fromEntries(
      Object.entries(model.scenarios).map(([name, scenario]) => [
        name,
        // The property can fail only with twelve nodes, which is more than its probe tries.
        { ...scenario, accepts: ["sampled-sizes", "always-true"] },
      ]),
    );

    const [open, accepted] = [await prove(model), await prove({ ...model, scenarios })];
    expect(open.refused!.map(({ kind }) => kind)).toContain("sampled-sizes");
    expect(accepted).toMatchObject({ verdict: "proved", sampled: [{ property: "loop" }] });
    expect(accepted.refused).toBeUndefined();
  });
});
