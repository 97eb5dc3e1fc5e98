/** Tests the run that the report of an invalid model shows, and its replay. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { assertHolds, check, type CheckOptions, replay, simulate } from "../../../checks/index.ts";
import type { CheckReport, Counterexample } from "../../../checks/results/report.ts";
import { recordedFailureOf } from "../../../checks/semantics/traces/recorded.ts";
import {
  always,
  alwaysStep,
  atQuiescence,
  become,
  countdown,
  eventually,
  int,
  type Model,
  Schema as S,
  timeout,
  vocabulary,
  within,
} from "../../../models/language/protocol.ts";

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    client: { state: S.Struct({ sent: S.Boolean }), requests: { Send: {} } },
    server: { state: S.Struct({ count: int(0, 3) }), durable: ["count"], receives: { Add: {} } },
  },
  history: S.Struct({ adds: int(0, 3) }),
});

const refuse = (): never => {
  throw new Error("too many"); // The line of the throw.
};
const THROW_LINE =
  readFileSync(import.meta.filename, "utf8")
    .split("\n")
    .findIndex((line) => line.endsWith("// The line of the throw.")) + 1;

type Server = { readonly count: number };
const counts = observe({ server: ({ count }) => count });
const increment = ({ count }: Server) => become({ count: count + 1 });

/** Three clients each send one `Add`. `parts` replace parts of the model, also by invalid ones. */
const counter = (server: object = {}, parts: object = {}, scenario: object = {}): Model => {
  const valid = model({
    name: "counter",
    source: "a test",
    population: () => ({ client: 3, server: 1 }),
    initial: { client: () => [become({ sent: false })], server: () => [become({ count: 0 })] },
    rules: {
      client: rules.client({
        Send: ({ sent }, _, { nodes }) =>
          sent ? null : become({ sent: true }, to(nodes.server, "Add")),
      }),
      server: { ...rules.server({ Add: increment }), ...server },
    },
    history: { initial: { adds: 0 }, record: {} },
    properties: { bounded: always(counts, ({ server: [count] }) => count! <= 3) },
    scenarios: { only: { parameters: {}, ...scenario } },
  });
  return { ...valid, ...parts };
};

/** An `Add` rule that calls `fail` on the second message. */
const secondAdd = (fail: (node: Server) => unknown) => ({
  Add: (node: Server) => (node.count === 1 ? fail(node) : increment(node)),
});
const isFine = (count: number | undefined): boolean => count !== 2 || refuse();

const traceOf = (report: Pick<CheckReport, "verdict" | "problem">): Counterexample => {
  expect([report.verdict, report.problem?.untraced]).toEqual(["invalid-model", undefined]);
  expect(report.problem?.trace, report.problem?.message).toBeDefined();
  return report.problem!.trace!;
};

const outcomeOn = (
  subject: Model,
  report: Pick<CheckReport, "scenario" | "bug" | "parameters" | "problem">,
) =>
  replay(subject, recordedFailureOf(report, report.problem!.rule, report.problem!.trace!)).outcome;

describe("the replay of a property that has failed", () => {
  const failingAt = (name: string, at: number): Model =>
    counter(
      {},
      { properties: { [name]: always(counts, ({ server: [count] }) => count !== at || refuse()) } },
    );

  it("still fails if the property is renamed, or fails earlier in the run", async () => {
    const report = await check(failingAt("bounded", 2));
    const edited = [failingAt("renamed", 2), failingAt("bounded", 1), failingAt("bounded", 3)];
    expect(edited.map((text) => outcomeOn(text, report))).toEqual(["fails", "fails", "holds"]);
  });
});

describe("the run to a rule that fails", () => {
  it.each([
    ["throws", refuse],
    ["leaves its schema", () => become({ count: 9 })],
    [
      "has errors in both its state and a message",
      () => become({ count: 9 }, to("client1" as never, "Add")),
    ],
    ["mutates its input", (node: Server) => Object.assign(node, { count: 0 })],
    ["returns nonsense", () => 7],
    ["sends an undeclared message", (node: Server) => become(node, to("client1" as never, "Add"))],
  ])("is a shortest one, and replays until the repair, if the rule %s", async (_, fail) => {
    const broken = counter(secondAdd(fail));
    const report = await check(broken);
    const { length, minimal, steps } = traceOf(report);

    expect([length, minimal, report.counterexample]).toEqual([4, true, null]);
    expect(steps.map(({ fails }) => fails)).toEqual([undefined, undefined, undefined, true]);
    expect(steps[3]).toMatchObject({ action: "deliver", message: { tag: "Add" }, sends: [] });
    expect(report.problem).toMatchObject({ node: "server", state: { count: 1 } });
    expect([outcomeOn(broken, report), outcomeOn(counter(), report)]).toEqual(["fails", "holds"]);
  });

  it("has the line of a throw in a helper function", async () => {
    const { problem } = await check(counter(secondAdd(() => refuse())));
    expect(problem?.thrownAt).toMatch(new RegExp(`failures.full.test.ts:${THROW_LINE}$`));
  });

  it("is in the message of a failed assertion", async () => {
    const failed = assertHolds(counter(secondAdd(() => refuse())));
    await expect(failed).rejects.toThrow(
      new RegExp(`and fails.*server.Add fails in step 4 \\(\\S+:${THROW_LINE}\\)`, "s"),
    );
  });

  it.each<[string, object, CheckOptions]>([
    ["symmetry", { symmetric: true }, {}],
    ["partial-order reduction", {}, { reduce: true }],
    ["both reductions", { symmetric: true }, { reduce: true }],
    ["threads", {}, { workers: 2, workersAfter: 0 }],
    ["crashes", { faults: { crash: 1, crashMidStep: 1, restart: 1, drop: 1 } }, {}],
  ])("is still a shortest one with %s", async (_, scenario, options) => {
    const broken = counter(secondAdd(refuse), {}, scenario);
    const report = await check(broken, options);
    const { length, minimal, steps } = traceOf(report);

    expect([length, minimal, outcomeOn(broken, report)]).toEqual([4, true, "fails"]);
    expect(report.problem?.event).toContain(steps.at(-1)!.from);
  });

  it("includes the trace that the check continues, and then claims no minimality", async () => {
    const zero = always(counts, ({ server }) => server[0] === 0);
    const { counterexample } = await check(counter({}, { properties: { zero } }));
    const from = { counterexample: counterexample! };
    const trace = traceOf(await check(counter(secondAdd(refuse)), { from }));

    expect([trace.length, trace.minimal]).toEqual([4, false]);
    expect(trace.steps[1]).toMatchObject({ action: "deliver" });
  });

  it("still fails on replay if an edit has only changed the error", async () => {
    const report = await check(counter(secondAdd(refuse)));
    expect(outcomeOn(counter(secondAdd(() => 7)), report)).toBe("fails");
    expect(outcomeOn(counter(secondAdd(() => null)), report)).toBe("cannot-happen");
  });

  it("is absent for an error of initial", async () => {
    const initial = { ...counter().initial, server: refuse };
    const { verdict, problem } = await check(counter({}, { initial }));
    expect([verdict, problem?.trace, problem?.untraced]).toEqual([
      "invalid-model",
      undefined,
      "the error comes before any run begins",
    ]);
    expect(problem?.thrownAt).toMatch(new RegExp(`:${THROW_LINE}$`));
  });

  it("is absent, with the reason, if the error does not recur", async () => {
    let calls = 0;
    const once = secondAdd((node) => (calls++ === 0 ? refuse() : increment(node)));
    const { problem } = await check(counter(once));
    expect([problem?.trace, problem?.untraced]).toEqual([
      undefined,
      expect.stringContaining("does not recur"),
    ]);
  });

  it("shows sets and maps in its event as the trace does", async () => {
    const sends = vocabulary({
      parameters: S.Struct({}),
      roles: {
        node: {
          state: S.Struct({}),
          receives: { Put: { all: S.ReadonlyMap({ key: int(0, 1), value: int(0, 1) }) } },
        },
      },
    });
    const { problem } = await check(
      sends.model({
        name: "maps",
        source: "a test",
        population: () => ({ node: 1 }),
        initial: { node: ({ self }) => [become({}, sends.to(self, "Put", { all: new Map() }))] },
        rules: { node: { Put: refuse } },
        properties: { fine: always(sends.observe({ node: () => 0 }), () => true) },
        scenarios: { only: { parameters: {} } },
      }),
    );
    expect(problem?.event).toContain("all: []");
  });

  it("is given up at an interrupt, which leaves the error as it is", async () => {
    const controller = new AbortController();
    const abortAndRefuse = () => {
      controller.abort();
      return refuse();
    };
    const { signal } = controller;
    const { verdict, problem } = await check(counter(secondAdd(abortAndRefuse)), { signal });

    expect([verdict, problem?.message]).toEqual(["invalid-model", "it throws: too many"]);
    expect([problem?.trace, problem?.untraced]).toEqual([undefined, "a limit was reached"]);
  });
});

const recorded = observe({ history: ({ adds }) => adds });
const checking = (broken: object) => counter({}, { properties: { broken } });
const OTHER_FUNCTIONS: readonly (readonly [string, Model, length: number, inStep: boolean])[] = [
  ["an invariant", checking(always(counts, ({ server }) => isFine(server[0]))), 4, false],
  ["a step property", checking(alwaysStep(counts, (_, { server }) => isFine(server[0]))), 4, false],
  ["a property of final states", checking(atQuiescence(counts, refuse)), 6, false],
  ["a liveness goal", checking(eventually(counts, ({ server }) => !isFine(server[0]))), 4, false],
  [
    "an observation",
    checking(always(observe({ server: ({ count }) => isFine(count) }), () => true)),
    4,
    false,
  ],
  [
    "a constraint",
    counter({}, {}, { within: within(counts, ({ server }) => isFine(server[0])) }),
    4,
    false,
  ],
  [
    "a recorder",
    counter(
      {},
      {
        history: {
          initial: { adds: 0 },
          record: {
            server: { Add: ({ adds }: { adds: number }) => (adds === 1 ? refuse() : { adds: 1 }) },
          },
        },
        properties: { fine: always(recorded, () => true) },
      },
    ),
    4,
    true,
  ],
  [
    "Restart",
    counter(
      { Restart: (node: Server) => (node.count === 1 ? refuse() : become(node)) },
      {},
      { faults: { crash: { server: 1 }, restart: 1 } },
    ),
    4,
    true,
  ],
  [
    "obsolete",
    counter({}, { obsolete: { server: ({ count }: Server) => count === 1 && refuse() } }),
    3,
    true,
  ],
  [
    "a joint step",
    counter(
      {},
      {
        joint: {
          Ask: {
            role: "server",
            with: "client",
            partners: 1,
            rule: ({ count }: Server, [other]: readonly object[]) =>
              count === 1 && other ? refuse() : null,
          },
        },
      },
    ),
    3,
    true,
  ],
];

describe("the run to another function that throws", () => {
  it.each(OTHER_FUNCTIONS)("is a shortest one for %s", async (_, broken, length, inStep) => {
    const report = await check(broken);
    const trace = traceOf(report);

    expect([trace.length, trace.minimal, trace.steps.at(-1)!.fails ?? false]).toEqual([
      length,
      true,
      inStep,
    ]);
    expect(report.problem?.thrownAt).toMatch(new RegExp(`:${THROW_LINE}$`));
    expect(outcomeOn(broken, report)).toBe("fails");
    expect(
      outcomeOn(
        counter({}, {}, broken.scenarios["only"]!.faults ? broken.scenarios["only"] : {}),
        report,
      ),
    ).not.toBe("fails");
  });
});

describe.each([false, true])("the run of a simulation (guided: %s)", (guided) => {
  const faults = { crash: 2, restart: 2 };
  it.each<readonly [string, Model, number]>([
    [
      "a rule",
      counter(
        { Add: (node: Server) => (node.count === 2 ? refuse() : increment(node)) },
        {},
        { faults },
      ),
      6,
    ],
    ...OTHER_FUNCTIONS.slice(0, 3).map(([name, broken, length]) => [name, broken, length] as const),
  ])("is shrunk to the steps that %s needs to fail", async (_, broken, length) => {
    const { verdict, ...report } = await simulate(broken, { guided, runs: 200 });
    const trace = traceOf({
      ...report,
      verdict: verdict === "nothing-found" ? "vacuous" : verdict,
    });
    expect([trace.length, trace.minimal, outcomeOn(broken, report)]).toEqual([
      length,
      false,
      "fails",
    ]);
  });
});

describe("the run to an error in a model with time", () => {
  it("lets the time pass that the failing timer needs", async () => {
    const timed = vocabulary({
      parameters: S.Struct({}),
      roles: { node: { state: S.Struct({ left: countdown(5) }), timers: { Ring: {} } } },
    });
    const alarm = timed.model({
      name: "alarm",
      source: "a test",
      population: () => ({ node: 1 }),
      initial: { node: () => [become({ left: 5 })] },
      rules: { node: timed.rules.node({ Ring: timeout(({ left }) => left, refuse) }) },
      properties: {},
      scenarios: { only: { parameters: {} } },
    });
    const report = await check(alarm);

    expect(traceOf(report).steps.at(-1)).toMatchObject({
      action: "timer",
      state: { left: 0 },
      fails: true,
    });
    expect(outcomeOn(alarm, report)).toBe("fails");
  });
});

describe("the run to an error in synchronous rounds", () => {
  const rounds = vocabulary({
    parameters: S.Struct({ traitors: int(0, 1) }),
    synchronous: true,
    roles: {
      king: { state: S.Struct({}) },
      soldier: { state: S.Struct({ obeys: int(0, 2) }), receives: { Tell: { order: int(1, 2) } } },
    },
  });
  /** The king orders 1, and a soldier throws on the order `refused`. */
  const army = (traitors: number, refused: number) =>
    rounds.model({
      name: "army",
      source: "a test",
      traitors: "traitors",
      population: () => ({ king: 1, soldier: 2 }),
      initial: { king: () => [become({})], soldier: () => [become({ obeys: 0 })] },
      rules: {
        king: rounds.rules.king({
          Round: (node, { round }, { nodes }) =>
            round === 0 ? become(node, rounds.to(nodes.soldier, "Tell", { order: 1 })) : null,
        }),
        soldier: rounds.rules.soldier({
          Tell: (_, { round, order }) =>
            round !== 1 ? null : order === refused ? refuse() : become({ obeys: order }),
          Round: () => null,
        }),
      },
      properties: { fine: always(rounds.observe({ soldier: ({ obeys }) => obeys }), () => true) },
      scenarios: { only: { parameters: { traitors } } },
    });

  it.each([
    [0, 1, { lies: 0, minimal: true }],
    [1, 1, { minimal: false }],
    [1, 2, { lies: 1, minimal: false }],
  ])(
    "ends with the message read, with %i traitors and order %i",
    async (traitors, order, expected) => {
      const report = await check(army(traitors, order));
      const trace = traceOf(report);

      expect(trace).toMatchObject(expected);
      expect(trace.steps.at(-1)).toMatchObject({ round: 1, fails: true });
      expect(trace.steps.at(-1)!.reads.at(-1)!.message).toEqual({
        tag: "Tell",
        payload: { order },
      });
      expect(outcomeOn(army(traitors, order), report)).toBe("fails");
      expect(outcomeOn(army(traitors, 0), report)).toBe("holds");
    },
  );

  it.each([false, true])("is also found by a simulation (guided: %s)", async (guided) => {
    const { problem } = await simulate(army(1, 2), { guided, runs: 50 });
    expect(problem?.trace?.steps.at(-1)).toMatchObject({ round: 1, fails: true });
  });
});
