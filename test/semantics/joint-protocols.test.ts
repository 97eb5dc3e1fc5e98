/**
 * Tests joint (atomic multi-node) steps with history variables, with bugs that replace them, and
 * with fields.
 */
import { describe, expect, it } from "vitest";
import { check, replay, type Trace } from "../../checks/index.ts";
import {
  add,
  always,
  become,
  empty,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../models/language/protocol.ts";
import { searchCounts, statusOf } from "../support/toys.ts";

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({}),
  history: S.Struct({
    steps: S.ReadonlySet(S.Struct({ of: NodeId, tag: S.String, to: int(0, 3) })),
  }),
  roles: { server: { state: S.Struct({ term: int(0, 3) }), requests: { Reset: {} } } },
});
const terms = observe({ server: ({ term }) => term });
const steps = observe({ history: ({ steps: all }) => [...all] });

/** Toy model in which two of three servers move to a new term in one atomic step. */
const election = model({
  name: "election",
  source: "a market",
  population: () => ({ server: 3 }),
  initial: { server: () => [become({ term: 0 })] },
  rules: { server: rules.server({ Reset: () => null }) },
  joint: {
    Elect: {
      role: "server",
      with: "server",
      partners: 1,
      rule: ({ term }, [voter]) =>
        voter!.term <= term && term < 2
          ? { node: become({ term: term + 1 }), partners: [become({ term: term + 1 })] }
          : null,
    },
  },
  history: {
    initial: { steps: empty },
    record: {
      server: (history, _, { self, tag, before, after }) => ({
        steps:
          after.term > before.term + 1
            ? history.steps
            : add(history.steps, { of: self, tag, to: after.term }),
      }),
    },
  },
  properties: {
    "two-are-told": always(
      steps,
      ({ history }) => history.length === 0 || new Set(history.map(({ of }) => of)).size > 1,
    ),
    "of-the-step": always(steps, ({ history }) => history.every(({ tag }) => tag === "Elect")),
    together: always(
      terms,
      ({ server }) => server.filter((term) => term === Math.max(...server)).length > 1,
    ),
    "second-term": sometimes(steps, ({ history }) => history.some(({ to }) => to === 2)),
  },
  scenarios: { only: { parameters: {}, unused: ["Reset"] } },
  bugs: {
    alone: {
      breaks: "together",
      in: "only",
      length: 1,
      joint: {
        Elect: {
          rule: (_, [voter]) => ({ node: become({ term: 1 }), partners: [become(voter!)] }),
        },
      },
    },
    never: {
      breaks: "second-term",
      in: "only",
      length: 0,
      joint: { Elect: { when: ({ term }) => term === 0 } },
    },
  },
});

describe("a joint step", () => {
  it("updates the history variable for each participant", async () => {
    const report = await check(election);
    expect(report.verdict).toBe("holds-within-bounds");
  });

  it("can have its rule or its guard replaced by a bug", async () => {
    const alone = await check(election, { bug: "alone" });
    expect(alone).toMatchObject({ verdict: "violated", property: "together" });
    expect(alone.counterexample?.length).toBe(1);
    const never = await check(election, { bug: "never" });
    expect(statusOf(never)["second-term"]).toBe("not-met");
  });

  it("must exist for a bug to replace it", async () => {
    const { alone } = election.bugs;
    const bugs = { alone: { ...alone!, joint: { Elct: {} } } };
    await expect(check({ ...election, bugs }, { bug: "alone" })).rejects.toThrow(
      'bug alone: unknown joint step "Elct"; did you mean "Elect"?',
    );
  });
});

describe("a joint step with fields", () => {
  const market = vocabulary({
    parameters: S.Struct({}),
    roles: {
      trader: { state: S.Struct({ price: int(0, 2) }) },
      board: { state: S.Struct({ shown: int(0, 2), by: S.NullOr(NodeId) }) },
    },
  });
  const prices = market.observe({ trader: ({ price }) => price, board: ({ shown }) => shown });
  /**
   * Toy model: either trader announces a price to all other nodes, of any role, in one atomic step.
   */
  const trade = market.model({
    name: "trade",
    source: "a market",
    population: () => ({ trader: 2, board: 1 }),
    initial: {
      trader: () => [become({ price: 0 })],
      board: () => [become({ shown: 0, by: null })],
    },
    rules: { trader: market.rules.trader({}), board: market.rules.board({}) },
    joint: {
      Name: {
        role: "trader",
        with: "*",
        partners: "all",
        fields: { price: int(1, 2) },
        rule: (_, others, { price }, { self }) => ({
          node: become({ price }),
          partners: others.map((it) =>
            become("shown" in it ? { shown: price, by: self } : { price }),
          ),
        }),
      },
    },
    properties: {
      fair: always(prices, ({ trader, board }) => new Set([...trader, ...board]).size === 1),
      cheap: always(prices, ({ board }) => board[0] !== 2),
    },
    scenarios: { only: { parameters: {} } },
  });

  it("is one action for each value, with partners of any role", async () => {
    // Five states: the initial state, and one of two prices announced by one of two traders.
    expect(await searchCounts(trade, { properties: ["fair"] })).toEqual([1 + 4, 1 + 5 * 4, 2]);
  });

  it("is recorded in a trace with its field values, and replayed from them", async () => {
    const report = await check(trade);
    const { steps } = report.counterexample!;
    expect(steps[0]!.message).toEqual({ tag: "Name", payload: { price: 2 } });
    expect(replay(trade, report as Trace)).toMatchObject({ outcome: "violates", length: 1 });
  });
});
