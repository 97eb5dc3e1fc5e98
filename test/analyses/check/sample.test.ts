/** A scenario with `method: "simulation"` is checked by random runs, and never said to hold. */
import { describe, expect, it } from "vitest";
import { assertHolds, assertViolates, check, checkAll, simulate } from "../../../checks/index.ts";
import { conclusionOfReport } from "../../../checks/results/conclusion.ts";
import { witnessOf } from "../../../checks/results/narrowing.ts";
import {
  always,
  atQuiescence,
  become,
  int,
  type Model,
  type Scenario,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ nodes: int(0, 9), top: int(0, 99) }),
  roles: {
    counter: {
      state: S.Struct({ count: int(0, 99) }),
      durable: [],
      requests: { Add: {}, Wrap: {} },
    },
  },
});
const counts = observe({ counter: ({ count }) => count });

/** Counters that count up to `top`, and then wrap around. */
const counters = model({
  name: "counters",
  population: ({ nodes }) => ({ counter: nodes }),
  initial: { counter: () => [become({ count: 0 })] },
  rules: {
    counter: rules.counter({
      Add: ({ count }, _, { parameters }) =>
        count < parameters.top ? become({ count: count + 1 }) : null,
      Wrap: ({ count }, _, { parameters }) =>
        count === parameters.top ? become({ count: 0 }) : null,
    }),
  },
  properties: {
    small: always(counts, ({ counter }) => counter.every((count) => count <= 3)),
    "reaches-two": sometimes(counts, ({ counter }) => counter.includes(2)),
  },
  scenarios: { only: { parameters: { nodes: 2, top: 3 } } },
});

const sampled = (scenario: Partial<Scenario> = {}, more: Partial<Model> = {}): Model => ({
  ...counters,
  scenarios: {
    only: {
      parameters: { nodes: 2, top: 3 },
      method: "simulation",
      seed: 7,
      runs: 30,
      steps: 40,
      ...scenario,
    },
  },
  ...more,
});

const withBug = (top: number): Model =>
  sampled({}, { bugs: { high: { breaks: "small", in: "only", parameters: { top } } } });

/** The counters never stop, so no run evaluates this property. */
const UNTESTABLE = {
  properties: { ...counters.properties, ends: atQuiescence(counts, () => false) },
};

describe("a sampled scenario", () => {
  it("passes as a sample, with the scenario's seed and budget", async () => {
    const report = await check(sampled());
    expect(report).toMatchObject({
      method: "simulation",
      verdict: "nothing-found",
      properties: [{ status: "not-violated" }, { status: "met" }],
      schedules: { random: { seed: 7, runs: 30, steps: 40, done: 30 } },
    });
    expect(conclusionOfReport(report)).toBe("passed");
  });

  it("has the same runs in check as in simulate", async () => {
    const { schedules } = await check(sampled());
    const { random, coverage } = await simulate(sampled());
    expect(schedules).toMatchObject({ random, coverage });
  });

  it("reports a violation with its trace", async () => {
    const report = await check(sampled(), { parameters: { top: 4 } });
    expect(report).toMatchObject({ verdict: "violated", property: "small" });
    expect(report.counterexample!.length).toBeGreaterThanOrEqual(4);
  });

  it("is searched if the options say so, and then holds", async () => {
    const report = await check(sampled(), { method: "search" });
    expect(report).toMatchObject({ verdict: "holds-within-bounds", states: 16 });
  });

  it.for([{ fastest: true }, { maxDepth: 2 }, { maxStates: 1 }])(
    "stays a whole sample with %o",
    async (options) => {
      const report = await check(sampled(), options);
      expect(report).toMatchObject({
        verdict: "nothing-found",
        schedules: { random: { done: 30 } },
      });
    },
  );

  it("refuses an option that needs a search", async () => {
    await expect(check(sampled(), { samples: 1 })).rejects.toThrow("add --method search");
  });

  it.for<[Partial<Scenario>, string]>([
    [{ runs: 0 }, "runs"],
    [{ seed: 1.5 }, "seed"],
    [{ method: "lemmas" }, 'seed needs method: "simulation"'],
    [{ expect: { verdict: "holds-within-bounds" } }, "remove expect"],
  ])("refuses the fields %o", async ([fields, message]) => {
    await expect(check(sampled(fields))).rejects.toThrow(message);
  });
});

describe("a sample is no pass", () => {
  it.for<[string, Model]>([
    ["unmet-witness", sampled({ parameters: { nodes: 2, top: 1 } })],
    ["unsampled-property", sampled({}, UNTESTABLE)],
    ["unsampled-fault", sampled({ faults: { restart: 1 } })],
  ])("with the caveat %s, until the scenario accepts it", async ([kind, subject]) => {
    expect((await check(subject)).refused).toMatchObject([{ kind, conclusion: "incomplete" }]);
    await expect(assertHolds(subject)).rejects.toThrow(kind);

    const only = { ...subject.scenarios["only"]!, accepts: [kind] };
    await assertHolds({ ...subject, scenarios: { only } });
  });

  it("if a limit ends it before its last run", async () => {
    const report = await check(sampled({ runs: 1e9 }), { timeout: 0.05 });
    expect(report).toMatchObject({ verdict: "budget-exceeded", stopped: "time" });
    expect(report.properties[0]).toMatchObject({ status: "unknown" });
  });

  it("if no run takes a step", async () => {
    const report = await check(sampled({ parameters: { nodes: 0, top: 3 } }));
    expect(report.verdict).toBe("vacuous");
  });

  it("if it skips all but the witnesses", async () => {
    const report = await check(sampled({ skip: ["small"] }));
    expect(conclusionOfReport(report)).not.toBe("passed");
  });

  it("under strict, if it skips a property", async () => {
    const skipping = sampled({ skip: ["ends"] }, UNTESTABLE);
    const subject = {
      ...skipping,
      scenarios: { ...skipping.scenarios, searched: counters.scenarios["only"]! },
    };
    expect((await check(subject)).refused).toBeUndefined();
    expect((await check(subject, { strict: true })).refused).toMatchObject([
      { kind: "skipped-properties" },
    ]);
  });

  it("if no run fires a rule", async () => {
    const unfired = { counter: { ...counters.rules["counter"], Wrap: () => null } };
    const subject = sampled({}, { rules: unfired });
    expect((await checkAll(subject)).results).toMatchObject([
      { ok: false, verdict: "nothing-found", refused: [{ kind: "possibly-dead-rule" }] },
    ]);
    await expect(assertHolds(subject)).rejects.toThrow("counter.Wrap may never fire");
  });
});

describe("a bug in a sampled scenario", () => {
  it("is as expected if the sample finds it", async () => {
    expect((await checkAll(withBug(4))).results).toMatchObject([
      { ok: true, expected: "nothing-found" },
      { ok: true, verdict: "violated", method: "simulation" },
    ]);
  });

  it("fails the check if the sample misses it", async () => {
    const { results } = await checkAll(withBug(3));
    expect(results[1]!.differences).toEqual(["verdict: expected violated, actual nothing-found"]);
  });
});

describe("an assertion on a sampled scenario", () => {
  it("finds a violation, or says that only a sample has none", async () => {
    await assertViolates(withBug(4), "small", { bug: "high" });
    await expect(assertViolates(sampled(), "small")).rejects.toThrow(
      "no violation was found in a sample of 30 random schedules",
    );
  });
});

it("a sample finds a run to a witness, and leaves one that it misses unknown", async () => {
  const seek = "reaches-two";
  const witnessWith = async (top: number) =>
    witnessOf(await check(sampled(), { seek, parameters: { top } }), seek);
  expect(await witnessWith(2)).toMatchObject({ status: "met", witness: { length: 2 } });
  expect(await witnessWith(1)).toMatchObject({ status: "unknown", witness: null });
});

describe("with more forgeries than could be listed", () => {
  const Wide = int(0, 99_999);
  const relays = vocabulary({
    parameters: S.Struct({ traitors: int(0, 1), limit: Wide }),
    roles: {
      relay: {
        state: S.Struct({ heard: Wide }),
        requests: { Speak: {} },
        receives: { Note: { first: Wide, second: Wide, third: Wide } },
      },
    },
  });
  const heard = relays.observe({ relay: (node) => node.heard });
  const wide = relays.model({
    name: "relays",
    population: () => ({ relay: 4 }),
    traitors: "traitors",
    initial: { relay: () => [become({ heard: 0 })] },
    rules: {
      relay: relays.rules.relay({
        Speak: (node, _, { peers }) =>
          become(node, relays.to(peers, "Note", { first: 1, second: 1, third: 1 })),
        Note: (_, { first }, { parameters }) =>
          first > parameters.limit ? null : become({ heard: first }),
      }),
    },
    properties: {
      modest: always(heard, ({ relay }) => relay.every((value) => value <= 1)),
      hears: sometimes(heard, ({ relay }) => relay.includes(1)),
    },
    scenarios: {
      only: {
        parameters: { traitors: 1, limit: 1 },
        limits: { Speak: 2 },
        method: "simulation",
        runs: 30,
        steps: 30,
      },
    },
    bugs: { credulous: { breaks: "modest", in: "only", parameters: { limit: 99_999 } } },
  });

  it("a sample passes, with its probes, and finds a declared bug", async () => {
    await assertHolds(wide);
    const report = await check(wide, { bug: "credulous" });
    expect(report).toMatchObject({ verdict: "violated", counterexample: { lies: 1 } });
  });
});
