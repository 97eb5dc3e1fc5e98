/** Tests detection of impure rules, which read the clock, random numbers or shared variables. */
import { describe, expect, it } from "vitest";
import {
  always,
  become,
  int,
  Schema as S,
  vocabulary,
  type NodeId,
} from "../../models/language/protocol.ts";
import { check } from "../../checks/index.ts";

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({}),
  roles: { node: { state: S.Struct({ rank: int(0, 9) }), requests: { Go: {} } } },
});
const ranks = observe({ node: ({ rank }) => rank });

/** Checks a toy model in which each of three nodes sets its rank once, using `rankOf`. */
const ranked = (rankOf: (self: NodeId) => number, seen?: () => boolean) =>
  check(ranks3(rankOf, seen));

const ranks3 = (rankOf: (self: NodeId) => number, seen = (): boolean => true) =>
  model({
    name: "ranks",
    source: "an army",
    population: () => ({ node: 3 }),
    initial: { node: () => [become({ rank: 0 })] },
    rules: {
      node: rules.node({
        Go: ({ rank }, _, { self }) => (rank === 0 ? become({ rank: 1 + rankOf(self) }) : null),
      }),
    },
    properties: { seen: always(ranks, seen) },
    scenarios: { only: { parameters: {} } },
  });

describe("determinism", () => {
  const CLOCK = "it is not deterministic: its result depends on the clock";
  const RANDOM = "it is not deterministic: its result depends on Math.random";

  it.each<[string, () => number, string]>([
    ["the millisecond", () => Date.now() % 3, CLOCK],
    ["the hour", () => (new Date().getHours() < 12 ? 0 : 1), CLOCK],
    ["the second, as text", () => Number(Date().slice(23, 24)) % 2, CLOCK],
    ["how long the process has run", () => Math.floor(performance.now() / 1000) % 2, CLOCK],
    ["a rare random event", () => Number(Math.random() < 0.01), RANDOM],
  ])("is violated by a rule that depends on %s", async (_, rankOf, message) => {
    for (let time = 0; time < 5; time++)
      expect((await ranked(rankOf)).problem).toMatchObject({ message, rule: "node.Go" });
  });

  it("is violated by a rule that depends on earlier calls", async () => {
    const known: NodeId[] = [];
    const { problem } = await ranked((self) => {
      if (!known.includes(self)) known.push(self);
      return known.length;
    });
    expect(problem).toMatchObject({
      message: "it is not deterministic: two runs on equal input differ",
      rule: "node.Go",
      field: "state.rank",
    });
  });

  it("allows a rule to log the time and to memoize", async () => {
    const log: Date[] = [];
    const known = new Map<NodeId, number>();
    const report = await ranked((self) => {
      log.push(new Date());
      if (!known.has(self)) known.set(self, self.length);
      return known.get(self)!;
    });
    expect(report.verdict).toBe("holds-within-bounds");
    expect(log[0]).toBeInstanceOf(Date);
  });

  it("is violated by a property that reads the clock", async () => {
    const { problem } = await ranked(
      () => 0,
      () => Date.now() % 2 === 0,
    );
    expect(problem?.message).toBe(CLOCK);
  });

  it("checks restore the real clock and Math.random afterwards", async () => {
    const own = (): unknown[] => [Date, Math.random, Reflect.get(performance, "now")];
    const before = own();
    await ranked(() => Date.now() % 3);
    for (const [at, one] of own().entries()) expect(one).toBe(before[at]);
  });

  it("is violated by a joint step that reads shared variables", async () => {
    const known: string[] = [];
    const joint = {
      Meet: {
        role: "node",
        with: "node",
        partners: "all",
        rule: (
          { rank }: { rank: number },
          others: readonly object[],
          _: object,
          { self }: { self: NodeId },
        ) => {
          if (!known.includes(self)) known.push(self);
          const partners = others.map((peer) => become(peer));
          return rank === 0 ? { node: become({ rank: known.length }), partners } : null;
        },
      },
    } as never;
    const report = await check({ ...ranks3(() => 0), joint });
    expect(report.problem).toMatchObject({ rule: "joint.Meet" });
  });

  it("is violated by a joint step that is enabled at random", async () => {
    const rule = (_: object, others: readonly object[]) =>
      Math.random() < 0.01
        ? { node: become({ rank: 1 }), partners: others.map((peer) => become(peer)) }
        : null;
    const joint = { Meet: { role: "node", with: "node", partners: "all", rule } } as never;
    const { problem } = await check({ ...ranks3(() => 0), joint });
    expect(problem).toMatchObject({ message: RANDOM, rule: "joint.Meet" });
  });
});
