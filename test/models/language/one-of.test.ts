import { describe, expect, it } from "vitest";
import { Game } from "../../../checks/analyses/play/game.ts";
import { check, follow, replay, simulate } from "../../../checks/index.ts";
import { recordedOf } from "../../../checks/semantics/traces/recorded.ts";
import {
  always,
  become,
  eventually,
  int,
  oneOf,
  type Model,
  type Scenario,
  Schema as S,
  temporal,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { checkout } from "../../support/checkout.ts";

const outcomesOf = (trace: { readonly steps: readonly { readonly outcome?: string }[] } | null) =>
  trace?.steps.map(({ outcome }) => outcome);

const checkoutWith = (scenario: Partial<Scenario>): Model => ({
  ...checkout,
  scenarios: { lucky: { parameters: {}, ...scenario } },
});

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    node: { state: S.Struct({ x: int(0, 3) }), timers: { Tick: {} }, receives: { Note: {} } },
  },
});
const xs = observe({ node: ({ x }) => x });

/** A single node that starts with `x` at 0. */
const counter = (table: Partial<Parameters<typeof rules.node>[0]>, scenario = {}) =>
  model({
    name: "counter",
    source: "a test",
    population: () => ({ node: 1 }),
    initial: { node: ({ self }) => [become({ x: 0 }, to(self, "Note"))] },
    rules: { node: rules.node({ Tick: () => null, Note: (node) => become(node), ...table }) },
    properties: {
      small: always(xs, ({ node }) => node[0]! < 3),
      moves: eventually(xs, ({ node }) => node[0] === 1),
      formula: temporal(xs, "<>one", { one: ({ node }) => node[0] === 1 }),
    },
    scenarios: { only: { parameters: {}, ...scenario } },
  });

describe("a rule that returns oneOf", () => {
  it("has each outcome explored, recorded and counted, except those that are null", async () => {
    const report = await check(checkout);
    expect(report.verdict).toBe("holds-within-bounds");
    expect(report.rules.find(({ rule }) => rule === "bank.Charge")).toMatchObject({
      times: 6,
      outcomes: [
        { outcome: "charged", times: 3 },
        { outcome: "declined", times: 3 },
      ],
    });
  });

  it("is not enabled if all outcomes are null", () => {
    expect(oneOf({ left: null, right: null })).toBeNull();
  });

  it("has its outcome in the trace, which replays by that label", async () => {
    const report = await check(checkout, { bug: "careless" });
    expect(outcomesOf(report.counterexample)).toEqual([undefined, "declined", undefined]);

    const trace = recordedOf(report, ["paid"])!;
    const replayed = replay(checkout, trace);
    expect(replayed.outcome).toBe("violates");
    expect(replayed.story).toMatch(/\(outcome:\sdeclined\)/);

    const reasonWith = (edit: object) => {
      const { outcome: _, ...step } = trace.counterexample.steps[1]!;
      const steps = trace.counterexample.steps.with(1, { ...step, ...edit });
      return replay(checkout, { ...trace, counterexample: { ...trace.counterexample, steps } })
        .reason;
    };
    expect(reasonWith({ outcome: "lost" })).toContain("lost: it offers charged, declined");
    expect(reasonWith({})).toContain("must name its outcome: one of charged, declined");
  });

  it("is simulated, and the path of the run leads to the same outcome", async () => {
    const options = { bug: "careless", properties: ["paid"] };
    const { counterexample } = await simulate(checkout, {
      guided: false,
      ...options,
      seed: 1,
      runs: 50,
    });
    expect(outcomesOf(counterexample)).toEqual([undefined, "declined", undefined]);
    const { trace } = follow(checkout, counterexample!.path!, options);
    expect(outcomesOf(trace)).toEqual(outcomesOf(counterexample));
  });

  it("keeps its outcome while a guided simulation shrinks the run", async () => {
    const Tick = ({ x }: { x: number }) =>
      x < 3
        ? oneOf({ down: become({ x: 0 }), stays: become({ x }), up: become({ x: x + 1 }) })
        : null;
    const options = { guided: true, properties: ["small"], runs: 50 };
    for (const seed of [1, 2, 3]) {
      const { counterexample } = await simulate(counter({ Tick }), { ...options, seed });
      expect(outcomesOf(counterexample)).toEqual(["up", "up", "up"]);
    }
  });

  it("gives the playground a move for each outcome", () => {
    const run = new Game(checkout, {}).play(["request Order at shop"]);
    expect(run.run.moves.map(({ head }) => head)).toEqual([
      "deliver Charge {attempt: 0} from shop to bank, outcome charged",
      "deliver Charge {attempt: 0} from shop to bank, outcome declined",
    ]);
  });

  it("joins its labels with those of BeforeMessage", async () => {
    const hooked = counter({
      BeforeMessage: (node) => oneOf({ calm: become(node), hasty: become({ x: 1 }) }),
      Note: ({ x }) => oneOf({ once: become({ x: x + 1 }), twice: become({ x: x + 2 }) }),
    });
    const { counterexample } = await check(hooked, { properties: ["small"] });
    expect(outcomesOf(counterexample)).toEqual(["hasty+twice"]);
  });

  it("keeps all outcomes under reduce, even if the first changes nothing", async () => {
    // Messages of an initial state are never dropped as dead, so a timer sends this one.
    const sending = counter(
      {
        Tick: ({ x }, _, { self }) => (x === 0 ? become({ x: 1 }, to(self, "Note")) : null),
        Note: (node) => oneOf({ ignored: become(node), heeded: become({ x: 3 }) }),
      },
      { reduce: true },
    );
    const initial = { node: () => [become({ x: 0 })] };
    const report = await check({ ...sending, initial }, { properties: ["small"] });
    expect(outcomesOf(report.counterexample)).toEqual([undefined, "heeded"]);
  });

  it("is suggested to a rule that returns a list", async () => {
    const { problem } = await check(counter({ Note: (node) => [become(node)] as never }));
    expect(problem).toMatchObject({
      rule: "node.Note",
      message: expect.stringContaining("oneOf({"),
    });
  });

  it("cannot be mistaken for one of its outcomes", () => {
    expect(() => oneOf({ only: become({ x: 1 }) })!.state).toThrow("oneOf has several");
  });

  it.each([
    [[become({})], "outcomes by their labels"],
    [become({}), "outcomes by their labels"],
    [{ lost: undefined }, "become(...) or null for lost"],
    [{ "a+b": become({}) }, 'has no "+"'],
  ])("refuses the argument %j", (outcomes, says) => {
    expect(() => oneOf(outcomes as never)).toThrow(says);
  });

  it("is refused in initial and in synchronous rounds", async () => {
    const initial = { node: () => [oneOf({ zero: become({ x: 0 }) })!] };
    expect((await check({ ...counter({}), initial })).problem?.message).toContain("returns oneOf");

    const synchronous = vocabulary({
      parameters: S.Struct({}),
      synchronous: true,
      roles: { node: { state: S.Struct({ x: int(0, 1) }) } },
    });
    const rounds = synchronous.model({
      name: "rounds",
      source: "a test",
      population: () => ({ node: 1 }),
      initial: { node: () => [become({ x: 0 })] },
      rules: { node: { Round: ({ x }) => (x === 0 ? oneOf({ one: become({ x: 1 }) }) : null) } },
      properties: { small: always(synchronous.observe({ node: ({ x }) => x }), () => true) },
      scenarios: { only: { parameters: {} } },
    });
    expect((await check(rounds)).problem).toMatchObject({
      rule: "node.Round",
      message: expect.stringContaining("returns oneOf"),
    });
  });
});

describe("fairness", () => {
  it("lets a retry be declined forever, unless its success is strongly fair", async () => {
    const unlucky = await check(checkout, { scenario: "unlucky" });
    expect(unlucky.property).toBe("ships");
    expect(outcomesOf(unlucky.counterexample)).not.toContain("charged");

    const lucky = await check(checkout, { scenario: "lucky" });
    expect(lucky.assumptions).toContain("fairness is strong for Charge:charged");
  });

  it("does not force an outcome of an event that is strongly fair", async () => {
    expect((await check(checkoutWith({ stronglyFair: ["Charge"] }))).property).toBe("ships");
  });

  it.each(["moves", "formula"])(
    "allows an idle outcome forever, which violates %s",
    async (name) => {
      const Tick = () => oneOf({ works: become({ x: 1 }), fails: become({ x: 0 }) });
      const options = { properties: [name] };
      const { counterexample } = await check(counter({ Tick }), options);
      expect(outcomesOf(counterexample)?.at(-1)).toBe("fails");

      const guided = { ...options, guided: true, seed: 1, runs: 500 };
      const simulated = await simulate(counter({ Tick }), guided);
      expect(outcomesOf(simulated.counterexample)?.at(-1)).toBe("fails");

      const fair = await check(counter({ Tick }, { stronglyFair: ["Tick:works"] }), options);
      expect(fair.verdict).toBe("holds-within-bounds");
    },
  );

  it("allows an idle outcome forever under reduce too", async () => {
    const Tick = ({ x }: { x: number }) =>
      x === 0 ? oneOf({ works: become({ x: 1 }), fails: become({ x }) }) : null;
    const report = await check(counter({ Tick }), { properties: ["moves"], reduce: true });
    expect(report.verdict).toBe("violated");
  });

  it("is assumed by a guided simulation, which reports a label that never occurs", async () => {
    const options = { guided: true, seed: 1, runs: 500 };
    const lucky = await simulate(checkout, { ...options, scenario: "lucky" });
    expect([lucky.verdict, lucky.warnings]).toEqual(["nothing-found", undefined]);

    const misspelt = await simulate(checkoutWith({ stronglyFair: ["Charge:chargd"] }), options);
    expect(misspelt.property).toBe("ships");
    expect(misspelt.warnings?.join()).toMatch(/Charge:chargd .*did you mean charged\?/);
  });

  it("reports a label that never occurs, and a misspelt tag", async () => {
    const { warnings } = await check(checkoutWith({ stronglyFair: ["Charge:chargd"] }));
    expect(warnings?.join()).toMatch(/Charge:chargd assumes nothing.*did you mean charged\?/);
    await expect(check(checkoutWith({ stronglyFair: ["Chrage:charged"] }))).rejects.toThrow(
      /Chrage.*Charge/,
    );
  });
});
