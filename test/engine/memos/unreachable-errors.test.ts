/** A rule's errors are reported only for reachable steps, not for those beyond an action limit. */
import { describe, expect, it } from "vitest";
import type { StartNode } from "../../../impl/adapter.ts";
import {
  become,
  int,
  Schema as S,
  vocabulary,
  type Faults,
} from "../../../models/language/protocol.ts";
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

/** A model whose schema allows one tick and one restart, but whose rules count without bound. */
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

describe("a rule whose result violates the state schema", () => {
  it("is reported only if its action limit allows that step", async () => {
    expect(await check(tight(1))).toMatchObject({ states: 2, generated: 2 });
    expect((await check(tight(2))).problem).toMatchObject({ rule: "node.Tick" });
  });

  it("is reported for a restart only if the fault budget allows that restart", async () => {
    // The four states: up, crashed, restarted, crashed again.
    expect((await check(tight(0, { crash: 2, restart: 1 }))).states).toBe(4);
    const twice = await check(tight(0, { crash: 2, restart: 2 }));
    expect(twice.problem).toMatchObject({ rule: "node.Restart" });
  });

  it("is not run beyond its limit in conformance checks either", async () => {
    const adapter = { roles: { node: started(0, 0) } };
    const once = tight(1, { crash: 1, restart: 1 });
    for (const options of [{}, { random: { runs: 20 } }])
      expect((await conform(once, adapter, options)).difference).toBeNull();
  });
});
