/**
 * Tests that a search stopped by a state or depth limit gives the same result regardless of how its
 * work is batched, when it pauses, and how fast the machine is.
 */
import { describe, expect, it } from "vitest";
import {
  always,
  atQuiescence,
  become,
  int,
  Schema as S,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { range } from "../../../checks/base/collections.ts";
import { check } from "../../../checks/index.ts";
import { CheckingSearch } from "../../../checks/engine/search/checking-search.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import { propertiesOf } from "../../../checks/model/properties/checked-property.ts";
import twoPhase from "../../reference/two-phase.ts";

const NONE = { maxStates: Infinity, maxDepth: Infinity, maxMemory: Infinity, timeout: Infinity };

/** Runs a search with a fake clock that advances by `pace` seconds at every read. */
const searchedAt = async (pace: number, limits: Partial<typeof NONE>): Promise<object> => {
  const instance = instanceOf(twoPhase, { scenario: "rms-5" });
  let time = 0;
  const host = {
    now: () => (time += pace),
    memory: () => 0,
    freeMemory: () => 0,
    cpuSeconds: () => 0,
    isHeapFull: () => false,
    pause: async () => {},
  };
  const claims = propertiesOf(instance, undefined, false);
  const search = new CheckingSearch(instance, claims, { ...NONE, ...limits }, host);
  await search.run({});
  const settled = [...search.monitor.settled].map(([{ name }, { row }]) => `${name} ${row}`);
  const { states, generated, found, stopped } = search;
  return { states, generated, depth: found.depth, stopped, settled };
};

describe("a search that stops at a limit", () => {
  it.each([{ maxStates: 3_001 }, { maxStates: 8_831 }, { maxDepth: 9 }])(
    "has the same counts with %j on a slow and on a fast machine",
    async (limits) => {
      const fast = await searchedAt(0, limits);
      expect(fast).toMatchObject({ stopped: "maxDepth" in limits ? "depth" : "states" });
      for (const pace of [0.001, 0.01, 0.02, 1])
        expect(await searchedAt(pace, limits)).toEqual(fast);
    },
  );

  it("counts only the transitions of states expanded before the limit", async () => {
    const all = await check(twoPhase, { scenario: "rms-5" });
    const most = await check(twoPhase, { scenario: "rms-5", maxStates: all.states - 1 });
    expect(most.generated).toBeLessThan(all.generated);
    const next = await check(twoPhase, { scenario: "rms-5", maxStates: all.states });
    expect(next.generated).toBe(all.generated);
  });

  it("checks every state of the last BFS level, however large the level is", async () => {
    const { model, observe, rules } = vocabulary({
      parameters: S.Struct({ last: int(1, 1_200) }),
      roles: {
        dial: {
          state: S.Struct({ at: int(0, 2_400), offset: int(0, 1_200) }),
          requests: { Turn: { to: int(1, 40) } },
          timers: { Drift: {} },
        },
      },
    });
    const at = observe({ dial: (node) => node.at });
    const dial = model({
      name: "dial",
      source: "a safe",
      population: () => ({ dial: 1 }),
      // Each state tries each request, so 30 starts with 40 requests are faster than one with 1,200.
      initial: { dial: () => range(30).map((start) => become({ at: 0, offset: 40 * start })) },
      rules: {
        dial: rules.dial({
          Turn: (node, { to }) =>
            node.at === 0 ? become({ ...node, at: node.offset + to }) : null,
          Drift: (node, _, { parameters: { last } }) =>
            node.at > 0 && node.at < last ? become({ ...node, at: last + node.at }) : null,
        }),
      },
      properties: { moves: atQuiescence(at, ({ dial: [only] }) => only !== 1_200) },
      scenarios: { only: { parameters: { last: 1_200 } } },
    });
    const report = await check(dial, { maxDepth: 2 });
    expect(report).toMatchObject({ verdict: "violated", property: "moves", stopped: "depth" });
    expect(report).toMatchObject({ states: 1_230, generated: 30 + 1_200 + 1_199, depth: 2 });
  });
});

describe("an action limit", () => {
  const { model, observe, rules } = vocabulary({
    parameters: S.Struct({}),
    history: S.Struct({ ticks: int(0, 1) }),
    roles: {
      clock: { state: S.Struct({ at: int(0, 2) }), timers: { Tick: {} }, requests: { Go: {} } },
    },
  });
  const seen = observe({ clock: ({ at }) => at, history: ({ ticks }) => ticks });
  const clock = (limit: number) =>
    model({
      name: "clock",
      source: "a tower",
      population: () => ({ clock: 2 }),
      initial: { clock: () => [become({ at: 0 })] },
      rules: {
        clock: rules.clock({
          Tick: (node) => become(node),
          Go: ({ at }) => (at < 2 ? become({ at: at + 1 }) : null),
        }),
      },
      history: {
        initial: { ticks: 0 },
        record: { clock: { Tick: ({ ticks }) => ({ ticks: ticks + 1 }) } },
      },
      properties: {
        early: always(seen, ({ clock: [first], history }) => history === 0 || first !== 2),
      },
      scenarios: { only: { parameters: {}, limits: { Tick: limit } } },
    });

  it("that is exhausted keeps the action's history recorder from running, in replays too", async () => {
    const report = await check(clock(1));
    expect(report).toMatchObject({ verdict: "violated", property: "early", problem: null });
    expect(report.counterexample?.length).toBe(3);
  });

  it("that exceeds 32 bits is rejected", async () => {
    await expect(check(clock(2 ** 32))).rejects.toThrow(
      "limits.Tick: expected a whole number from 0 to 4294967295, or Infinity, actual 4294967296",
    );
  });
});
