/** A rule answers for what can happen to its node, and not for what a spent budget forbids. */
import { Schema as S } from "@effect/schema";
import { describe, expect, it } from "vitest";
import type { StartNode } from "../../../impl/adapter.ts";
import { become, int, vocabulary, type Faults } from "../../../models/language/protocol.ts";
import { check, conform } from "../../../checks/index.ts";

const { model, rules } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    node: {
      state: S.Struct({ ticks: int(0, 1), starts: int(0, 1) }),
      durable: ["starts"],
      timers: { Tick: {} },
    },
  },
});

/** Its schema has room for one tick and one restart; its rules know of no end. */
const tight = (Tick: number, faults: Faults = {}) =>
  model({
    name: "tight",
    source: "a small notebook",
    population: () => ({ node: 1 }),
    initial: { node: () => [become({ ticks: 0, starts: 0 })] },
    rules: {
      node: rules.node({
        Tick: (node) => become({ ...node, ticks: node.ticks + 1 }),
        Restart: (node) => become({ ...node, starts: node.starts + 1 }),
      }),
    },
    properties: {},
    scenarios: { only: { parameters: {}, limits: { Tick }, faults } },
  });

const started =
  (ticks: number, starts: number): StartNode =>
  () => {
    let now = { ticks, starts };
    return {
      take: () => {
        now = { ...now, ticks: now.ticks + 1 };
        return [];
      },
      state: () => now,
      restarted: () => started(0, now.starts + 1)({} as never, {}),
    };
  };

describe("a rule that leaves its schema", () => {
  it("is reported only if its limit allows it to run", async () => {
    expect(await check(tight(1))).toMatchObject({ states: 2, generated: 2 });
    expect((await check(tight(2))).problem).toMatchObject({ rule: "node.Tick" });
  });

  it("is reported only if its node may restart", async () => {
    // Up, down, up again, down again.
    expect((await check(tight(0, { crash: 2, restart: 1 }))).states).toBe(4);
    const twice = await check(tight(0, { crash: 2, restart: 2 }));
    expect(twice.problem).toMatchObject({ rule: "node.Restart" });
  });

  it("is not run in conformance checks either", async () => {
    const adapter = { roles: { node: started(0, 0) } };
    const once = tight(1, { crash: 1, restart: 1 });
    for (const options of [{}, { random: { runs: 20 } }])
      expect((await conform(once, adapter, options)).difference).toBeNull();
  });
});
