/** Tests the search's limits on states, depth, time and memory, and interrupts. */
import { describe, expect, it } from "vitest";
import {
  always,
  atQuiescence,
  become,
  int,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { check } from "../../../checks/index.ts";
import { host as machine } from "../../../checks/base/host/host.ts";
import { CheckingSearch } from "../../../checks/engine/search/checking-search.ts";
import { limitsOf } from "../../../checks/engine/search/limits.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import twoPhase from "../../reference/two-phase.ts";
import { avoids, graph, seen, statusOf } from "../../support/toys.ts";

const abortable = () => {
  const controller = new AbortController();
  return { signal: controller.signal, abort: () => controller.abort() };
};

const chain = { a: ["b"], b: ["c"], c: ["d"] } as const;

describe("a state limit", () => {
  it.each([1, 2, 100, 287])(
    "stores exactly %i states, and reports the limit",
    async (maxStates) => {
      const report = await check(twoPhase, { scenario: "rms-3", maxStates });
      expect(report).toMatchObject({
        verdict: "budget-exceeded",
        stopped: "states",
        states: maxStates,
      });
    },
  );

  it("is not exceeded if the state space fits exactly", async () => {
    const report = await check(twoPhase, { scenario: "rms-3", maxStates: 288 });
    expect(report).toMatchObject({
      verdict: "holds-within-bounds",
      stopped: null,
      generated: 1_146,
    });
  });

  it("discards quiescent states found after the limit was hit", async () => {
    const properties = { ends: atQuiescence(seen, ({ walker }) => walker.includes("d")) };
    const forked = graph({ a: ["b", "c"], b: ["d"] }, { properties });
    // State c is quiescent and stored, but the limit stops the search at b, before c is expanded.
    const report = await check(forked, { maxStates: 3 });
    expect(report).toMatchObject({ verdict: "budget-exceeded", stopped: "states", generated: 3 });
    expect(statusOf(report)).toEqual({ ends: "unknown" });
    expect((await check(forked, { maxStates: 4 })).verdict).toBe("violated");
  });

  it("discards the quiescence of a state whose crash exceeds the limit", async () => {
    const properties = { ends: atQuiescence(seen, ({ walker }) => walker.includes("d")) };
    const stuck = graph({}, { properties, faults: { crash: 1 } });
    expect(statusOf(await check(stuck, { maxStates: 1 }))).toEqual({ ends: "unknown" });
    expect(statusOf(await check(stuck, { maxStates: 2 }))).toEqual({ ends: "violated at 1" });
  });

  it("counts initial states too", async () => {
    const start = graph({}, { from: ["a", "b", "c"] });
    expect(await check(start, { maxStates: 2 })).toMatchObject({ stopped: "states", states: 2 });
    expect(await check(start, { maxStates: 3 })).toMatchObject({ stopped: null, states: 3 });
  });
});

describe("a depth limit", () => {
  it.each([1, 2, 5, 10])(
    "explores the first %i BFS levels, and reports the limit",
    async (maxDepth) => {
      const report = await check(twoPhase, { scenario: "rms-3", maxDepth });
      expect(report).toMatchObject({
        verdict: "budget-exceeded",
        stopped: "depth",
        depth: maxDepth,
      });
    },
  );

  it("is not exceeded if the state space fits exactly", async () => {
    const report = await check(twoPhase, { scenario: "rms-3", maxDepth: 11 });
    expect(report).toMatchObject({ verdict: "holds-within-bounds", states: 288, generated: 1_146 });
  });

  it("is exceeded only if there are states left to expand", async () => {
    const cycle = graph({ a: ["b", "a"], b: ["a"] });
    expect(await check(cycle, { maxDepth: 2 })).toMatchObject({ stopped: null, generated: 4 });
    expect(await check(graph({ a: ["a"] }), { maxDepth: 1 })).toMatchObject({ stopped: null });
  });

  it("still checks invariants on the last level", async () => {
    const report = await check(graph(chain, { properties: { dry: avoids("c") } }), { maxDepth: 3 });
    expect(report).toMatchObject({ verdict: "violated", property: "dry" });
    const before = await check(graph(chain, { properties: { dry: avoids("c") } }), { maxDepth: 2 });
    expect(before).toMatchObject({ verdict: "budget-exceeded", states: 2 });
  });
});

describe("time limits, memory limits and interrupts", () => {
  it("a timeout of 0 seconds stops the search immediately, with partial results", async () => {
    const report = await check(twoPhase, { scenario: "rms-9", timeout: 0 });
    expect(report).toMatchObject({ verdict: "budget-exceeded", stopped: "time" });
    expect(report.states).toBeGreaterThan(0);
  });

  it("a timeout stops the search, but not before it expires", async () => {
    const report = await check(twoPhase, { scenario: "rms-9", timeout: 0.2 });
    expect(report).toMatchObject({ verdict: "budget-exceeded", stopped: "time" });
    expect(report.seconds).toBeGreaterThanOrEqual(0.2);
  });

  it("a timeout stops the search even between the actions of one state", async () => {
    let calls = 0;
    const instance = instanceOf(
      fan(() => calls++),
      {},
    );
    // Only the rule takes time, a millisecond for each call.
    const host = { ...machine, now: () => calls / 1_000 };
    const search = new CheckingSearch(instance, [], limitsOf({ timeout: 0.1 }, host), host);
    await search.run({});

    expect([search.stopped, search.states]).toEqual(["time", 1]);
    expect(calls).toBeLessThan(CHOICES / 2);
  });

  it("a memory limit stops the search", async () => {
    const report = await check(twoPhase, { scenario: "rms-9", maxMemory: 1 });
    expect(report).toMatchObject({ verdict: "budget-exceeded", stopped: "memory" });
  });

  it("the memory limit is reported in MiB", async () => {
    const { memoryLimit } = await check(twoPhase, { scenario: "rms-9", maxMemory: 1 });
    expect(memoryLimit).toBe(1);
  });

  it("the memory limit defaults to three quarters of free memory", () => {
    const host = { memory: () => 100, freeMemory: () => 400 };
    expect(limitsOf({}, host).maxMemory).toBe(400);
    expect(limitsOf({ maxMemory: 7 }, host).maxMemory).toBe(7 * 2 ** 20);
  });

  it("a sufficient memory limit changes nothing", async () => {
    const report = await check(twoPhase, { scenario: "rms-3", maxMemory: 1 << 20 });
    expect(report).toMatchObject({ verdict: "holds-within-bounds", stopped: null, states: 288 });
  });

  it("an abort signal stops the search, with partial results", async () => {
    const { signal, abort } = abortable();
    const seenStates: number[] = [];
    const report = await check(twoPhase, {
      scenario: "rms-9",
      signal,
      onProgress: ({ states }) => {
        seenStates.push(states);
        if (states > 1_000) abort();
      },
    });
    expect(report).toMatchObject({ verdict: "budget-exceeded", stopped: "interrupt" });
    expect(report.states).toBe(seenStates.at(-1));
    expect(report.states).toBeLessThan(10_340_352);
  });
});

describe("a state with very many successors", () => {
  const { model, observe, rules } = vocabulary({
    parameters: S.Struct({ last: int(0, 99_999) }),
    roles: {
      dial: { state: S.Struct({ at: int(0, 99_999) }), requests: { Turn: { to: int(0, "last") } } },
    },
  });
  const dial = model({
    name: "dial",
    source: "a safe",
    population: () => ({ dial: 1 }),
    initial: { dial: () => [become({ at: 0 })] },
    rules: { dial: rules.dial({ Turn: (_, { to }) => become({ at: to }) }) },
    properties: {
      closed: always(observe({ dial: ({ at }) => at }), ({ dial: [at] }) => at !== 70_000),
    },
    scenarios: { only: { parameters: { last: 99_999 } } },
    bugs: {},
  });

  it("is left half-expanded at the state limit", async () => {
    const report = await check(dial, { parameters: { last: 9_999 }, maxStates: 5_000 });
    expect(report).toMatchObject({ verdict: "budget-exceeded", states: 5_000, depth: 2 });
  });

  it("is fully expanded even if one successor is a violation", async () => {
    const report = await check(dial);
    expect(report).toMatchObject({ verdict: "violated", states: 100_000, generated: 100_001 });
    expect(report.counterexample?.steps[0]?.message?.payload).toEqual({ to: 70_000 });
  });

  it("is left half-expanded when time runs out", async () => {
    const report = await check(dial, { timeout: 0.05 });
    expect(report).toMatchObject({ verdict: "budget-exceeded", stopped: "time" });
    expect(report.states).toBeLessThan(70_000);
  });

  it("lets an abort signal through before the next state is expanded", async () => {
    const { signal, abort } = abortable();
    // Abort from a timer, which fires only if the search yields to the event loop.
    const onProgress = () => void setTimeout(abort);
    expect(await check(dial, { properties: [], signal, onProgress })).toMatchObject({
      stopped: "interrupt",
    });
  });
});

describe("the worst of several verdicts is reported", () => {
  const properties = {
    dry: avoids("b"),
    there: sometimes(seen, ({ walker }) => walker.includes("d")),
  };

  it("violated rather than budget-exceeded, if the violation was found first", async () => {
    const report = await check(graph(chain, { properties }), { maxStates: 2 });
    expect(report).toMatchObject({ verdict: "violated", property: "dry" });
    const wide = graph({ a: ["b", "c", "d"] }, { properties });
    expect(await check(wide, { maxStates: 2 })).toMatchObject({
      verdict: "violated",
      stopped: "states",
    });
  });

  it("budget-exceeded rather than vacuous: the witness might have been found later", async () => {
    const report = await check(graph(chain, { properties: { there: properties.there } }), {
      maxDepth: 3,
    });
    expect(report.verdict).toBe("budget-exceeded");
    expect(statusOf(report)).toEqual({ there: "unknown" });
  });

  it("vacuous rather than holds-within-bounds", async () => {
    const report = await check(graph({ a: ["c"] }, { properties }));
    expect(report.verdict).toBe("vacuous");
  });

  it("violated rather than vacuous", async () => {
    const report = await check(graph({ a: ["b"] }, { properties }));
    expect(report.verdict).toBe("violated");
  });
});

const CHOICES = 10_000;

/** A model whose initial state has many actions. `onCall` sees each call of its rule. */
const fan = (onCall: () => unknown) => {
  const { model, rules } = vocabulary({
    parameters: S.Struct({}),
    roles: {
      asked: {
        state: S.Struct({ answer: int(0, CHOICES) }),
        requests: { Choose: { number: int(1, CHOICES) } },
      },
    },
  });
  return model({
    name: "fan",
    source: "none",
    population: () => ({ asked: 1 }),
    initial: { asked: () => [become({ answer: 0 })] },
    rules: {
      asked: rules.asked({
        Choose: ({ answer }, { number }) => {
          onCall();
          return answer === 0 ? become({ answer: number }) : null;
        },
      }),
    },
    properties: {},
    scenarios: { one: { parameters: {} } },
  });
};
