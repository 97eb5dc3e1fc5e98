/**
 * Tests random schedules: their length, the steps they skip, and the depths at which rare events
 * occur.
 */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { scheduleArbitrary } from "../../../checks/analyses/simulate/arbitrary.ts";
import { simulate } from "../../../checks/analyses/simulate/simulate.ts";
import {
  always,
  atQuiescence,
  become,
  int,
  Schema as S,
  vocabulary,
  type Property,
} from "../../../models/language/protocol.ts";
import { avoids, counter, graph } from "../../support/toys.ts";

const clocks = vocabulary({
  parameters: S.Struct({}),
  roles: {
    clock: { state: S.Struct({ time: int(0, 500) }), requests: { Tick: {} } },
    sleeper: { state: S.Struct({}), receives: { Wake: {} } },
  },
});
const times = clocks.observe({ clock: ({ time }) => time });

interface ClockOptions {
  /** The value at which a node of the toy clock model stops counting. */
  readonly until: number;
  readonly clocks?: number;
  /** Whether a toy node that has stopped counting keeps sending a message that no node accepts. */
  readonly calls?: boolean;
  /** Whether the toy model has an atomic step of two nodes that changes neither state. */
  readonly compares?: boolean;
  readonly properties?: Record<string, Property>;
}

const clock = ({ until, clocks: many = 1, calls, compares, properties = {} }: ClockOptions) =>
  clocks.model({
    name: "clock",
    source: "a wall",
    population: () => ({ clock: many, sleeper: 1 }),
    initial: { clock: () => [become({ time: 0 })], sleeper: () => [become({})] },
    rules: {
      clock: clocks.rules.clock({
        Tick: ({ time }, _, { nodes }) => {
          if (time < until) return become({ time: time + 1 });
          return calls ? become({ time }, clocks.to(nodes.sleeper, "Wake")) : null;
        },
      }),
      sleeper: clocks.rules.sleeper({ Wake: () => null }),
    },
    ...(compares && {
      joint: {
        Compare: {
          role: "clock",
          with: "clock",
          partners: 1,
          rule: (node, others) => ({
            node: become(node),
            partners: others.map((it) => become(it)),
          }),
        },
      },
    }),
    properties,
    scenarios: { only: { parameters: {}, network: "set" } },
  });

describe("a random schedule", () => {
  it("continues to the step limit while the state can change", async () => {
    const { coverage } = await simulate(graph({ a: ["b"], b: ["a"] }), {
      guided: false,
      runs: 100,
      steps: 70,
    });
    expect(coverage).toMatchObject({ shortest: 70, median: 70, longest: 70, ended: 0 });
  });

  it("reaches a violation a hundred steps away", async () => {
    const early = always(times, ({ clock: [time] }) => time! < 100);
    const report = await simulate(clock({ until: 500, properties: { early } }), { guided: false });
    expect(report).toMatchObject({
      verdict: "violated",
      random: { done: 1 },
      counterexample: { length: 100 },
    });
  });

  it("skips stuttering steps, and is quiescent if only those are enabled", async () => {
    const { coverage } = await simulate(graph({ a: ["a", "b"], b: ["b"] }), {
      guided: false,
      runs: 100,
    });
    expect(coverage).toMatchObject({ shortest: 1, longest: 1, states: 2, ended: 100 });
  });

  it("does not resend a message that is already in flight in a set network", async () => {
    const { coverage } = await simulate(clock({ until: 3, calls: true }), {
      guided: false,
      runs: 100,
    });
    expect(coverage).toMatchObject({ shortest: 4, longest: 4, ended: 100 });
  });

  it("is quiescent if only a stuttering joint step is enabled", async () => {
    const options = { until: 2, clocks: 2, compares: true } as const;
    const { coverage } = await simulate(clock(options), { guided: false, runs: 100 });
    expect(coverage).toMatchObject({ shortest: 4, longest: 4, ended: 100 });
    // The stuttering rule is enabled, so it must not be reported as never firing.
    expect(coverage.rules).toContainEqual({ rule: "joint.Compare", times: expect.any(Number) });
    expect(coverage.rules.find(({ rule }) => rule === "joint.Compare")!.times).toBeGreaterThan(0);
    const unequal = atQuiescence(times, ({ clock: [one, other] }) => one !== other);
    const report = await simulate(clock({ ...options, properties: { unequal } }), {
      guided: false,
    });
    expect(report).toMatchObject({ verdict: "violated", coverage: { ended: 1 } });
  });

  it("counts a stuttering joint step as fired if it is guided too", async () => {
    const { coverage } = await simulate(clock({ until: 2, clocks: 2, compares: true }), {
      runs: 100,
    });
    expect(coverage.rules).toContainEqual({ rule: "joint.Compare", times: 1 });
  });

  it("counts a rule as fired even if it changes nothing", async () => {
    const { coverage } = await simulate(graph({ a: ["a"] }), { guided: false, runs: 10 });
    expect(coverage).toMatchObject({ longest: 0, ended: 10 });
    expect(coverage.rules).toEqual([{ rule: "walker.Go", times: 1 }]);
  });

  it("counts towards the median length", async () => {
    // The path a-b has one step, and the path a-c-d-e has three.
    const model = graph({ a: ["b", "c"], c: ["d"], d: ["e"] }, { properties: { no: avoids("f") } });
    const { coverage } = await simulate(model, { guided: false, runs: 101 });
    expect(coverage).toMatchObject({ shortest: 1, longest: 3, ended: 101 });
    const long = (coverage.steps - 101) / 2;
    expect(coverage.median).toBe(long > 50 ? 3 : 1);
  });
});

describe("rare events", () => {
  /** Returns the depths at which an action first occurs, over 1,000 random schedules. */
  const placesOf = async (
    model: ReturnType<typeof counter>,
    what: RegExp,
  ): Promise<ReadonlySet<number>> => {
    const schedules = await fc.sample(scheduleArbitrary(model), { seed: 1, numRuns: 1_000 });
    const found = schedules.map(({ trace }) =>
      trace.steps.findIndex(({ action }) => what.test(action)),
    );
    return new Set(found);
  };
  const upTo = (last: number) => Array.from({ length: last + 1 }, (_, at) => at);

  it("a crash that is always enabled occurs at every depth", async () => {
    // Two counters count to nine: a crash may come before any of the 18 steps, or after the last.
    const found = await placesOf(counter({ nodes: 2, add: 9, faults: { crash: 1 } }), /crash/);
    expect([...found].toSorted((a, b) => a - b)).toEqual(upTo(18));
  });

  it("a timer that expires once occurs at every depth", async () => {
    const model = counter({ nodes: 2, tick: 9, add: 9, limits: { Tick: 1 } });
    const found = await placesOf(model, /timer/);
    expect([...found].toSorted((a, b) => a - b).slice(-18)).toEqual(upTo(17));
  });
});
