/** Refinement on counters: each way in which a mapping can hold, fail, be vacuous or be refused. */
import { describe, expect, it } from "vitest";
import { check, replay, simulate, validate, type Trace } from "../../checks/index.ts";
import twoPhaseCommit from "../../models/commit/two-phase-commit.ts";
import twoPhaseCommitRefinement from "../../models/commit/two-phase-commit-refinement.ts";
import {
  become,
  countdown,
  int,
  type Model,
  type Property,
  refines,
  type Scenario,
  Schema as S,
  vocabulary,
} from "../../models/language/protocol.ts";
import { viewOf } from "../pages/views.ts";
import { textOf } from "../reports/check-text.ts";

const { forEach, model, observe } = vocabulary({
  parameters: S.Struct({ top: int(1, 9) }),
  roles: { counter: { state: S.Struct({ n: int(0, "top") }), requests: { Up: {}, Reset: {} } } },
});

/** Counts up without a guard: only the limit of its scenario keeps it inside its schema. */
const counter = model({
  name: "counter",
  source: "a test",
  population: () => ({ counter: 1 }),
  initial: { counter: () => [become({ n: 0 })] },
  rules: { counter: { Up: ({ n }) => become({ n: n + 1 }), Reset: () => become({ n: 0 }) } },
  properties: {},
  scenarios: { one: { parameters: { top: 4 }, limits: { Up: 1, Reset: 0 } } },
});

const counts = observe({ counter: ({ n }) => n });

/** The counter up to 4, which never resets, with one property. */
const having = (refined: Property, scenario: Partial<Scenario> = {}): Model => ({
  ...counter,
  name: "concrete",
  properties: { refined },
  scenarios: { one: { parameters: { top: 4 }, limits: { Up: 4, Reset: 0 }, ...scenario } },
});

const mapping = (to: (n: number) => number) => (seen: { readonly counter: readonly number[] }) => ({
  counter: seen.counter.map((n) => ({ n: to(n) })),
});
const mapped = (to: (n: number) => number, scenario?: Partial<Scenario>): Model =>
  having(refines(counter, counts, mapping(to)), scenario);
const same = mapping((n) => n);

const halving = mapped((n) => n >> 1);
const skipping = mapped((n) => (n < 3 ? n >> 1 : n));
const shifted = mapped((n) => Math.max(1, n));
const constant = mapped(() => 0);

const UP = { rule: "counter.Up", nodes: ["counter"], tag: "Up", payload: {} };
const at = (n: number) => ({ counter: { n } });

describe("a refinement", () => {
  it("holds with stuttering, beyond the limits of the specification's scenarios", async () => {
    expect(await check(halving)).toMatchObject({
      verdict: "holds-within-bounds",
      properties: [
        { refinement: { model: "counter", parameters: { top: 4 }, untaken: ["counter.Reset"] } },
      ],
    });
    expect((await textOf(halving)).replaceAll(/\s+/g, " ")).toContain(
      "refined refines counter (top = 4) in safety only; no step implements counter.Reset",
    );
  });

  it("holds although the specification could step out of its schema", async () => {
    const resetting = mapped((n) => n, { limits: { Up: 4, Reset: 1 } });
    expect((await check(resetting)).verdict).toBe("holds-within-bounds");
  });

  it("is violated by a step that the specification needs two for", async () => {
    const { counterexample } = await check(skipping);
    expect(counterexample!.why!.refinement).toMatchObject({
      steps: [
        { step: 0, action: null, state: at(0) },
        { step: 1, action: null, state: at(0) },
        { step: 2, action: UP, state: at(1) },
        { step: 3, action: null, state: at(3) },
      ],
      outside: null,
      instead: [
        { action: UP, state: at(2) },
        { action: { tag: "Reset" }, state: at(0) },
      ],
      unlisted: 0,
    });
  });

  it("is violated by a step to a state that was visited before", async () => {
    const rules = { counter: { ...counter.rules["counter"], Reset: () => null } };
    const growing: typeof counter = { ...counter, rules };
    const resetting = having(refines(growing, counts, same), { limits: { Up: 1 } });
    expect((await check(resetting)).counterexample?.length).toBe(2);
  });

  it.each([{}, { goOn: true, maxStates: 1 }, { counterexamples: 2 }])(
    "is violated by an initial state, with the options %j",
    async (options) => {
      const report = await check(shifted, options);
      expect(report).toMatchObject({
        notLeast: null,
        counterexample: { length: 0, minimal: true },
      });
      expect(report.counterexample!.why!.refinement!.instead).toEqual([
        { action: null, state: at(0) },
      ]);
      expect(replay(shifted, JSON.parse(JSON.stringify(report)) as Trace).outcome).toBe("violates");
    },
  );

  it("does not take the end of a continued trace for an initial state", async () => {
    const from = await check(skipping);
    const { verdict } = await check(
      mapped((n) => n),
      { from: from as never },
    );
    expect(verdict).toBe("holds-within-bounds");
  });

  it("is violated where the bounds of the specification are too small", async () => {
    const small = having(refines(counter, counts, same, () => ({ top: 2 })));
    expect((await check(small)).counterexample).toMatchObject({
      length: 3,
      why: {
        refinement: { outside: expect.stringMatching(/^counter: n: expected .*2, actual 3$/) },
      },
    });
    expect(await textOf(small)).toContain("outside its schema");
  });

  it("is vacuous if every step stutters, unless the scenario expects that", async () => {
    const expecting = { outOfReach: ["refined"] };
    expect(await check(constant)).toMatchObject({
      verdict: "vacuous",
      vacuity: ["refined only stutters: no step changes the state of counter"],
    });
    expect(await check(mapped(() => 0, expecting))).toMatchObject({
      verdict: "holds-within-bounds",
      properties: [{ status: "out-of-reach" }],
    });
    expect((await check(mapped((n) => n, expecting))).verdict).toBe("vacuous");
    expect((await check(mapped((n) => 2 * n, expecting))).verdict).toBe("violated");
  });

  it("finds a bug of two-phase commit that its invariants miss", async () => {
    const bug = { ...twoPhaseCommitRefinement.bugs["takes-back-its-abort"]!, breaks: "atomicity" };
    const options = { bug: "bug", parameters: { participants: 2 } };
    const { properties } = await check({ ...twoPhaseCommit, bugs: { bug } }, options);
    const invariants = properties.filter(({ kind }) => kind === "always");
    expect(new Set(invariants.map(({ status }) => status))).toEqual(new Set(["holds"]));
  });

  it("is shown on the page beside the trace", async () => {
    const { refinement } = await viewOf(skipping, { scenario: "one" });
    expect(refinement!.rows.map(({ action, changes }) => [action, ...changes])).toEqual([
      ["", "counter {n: 0}"],
      ["stutters"],
      ["counter takes Up", "counter n: 0 -> 1"],
      ["no such step", "counter n: 1 -> 3"],
    ]);
    expect(refinement!.instead[0]).toBe("counter takes Up: counter n: 1 -> 2");
  });
});

describe.each([false, true])("simulation, guided: %s", (guided) => {
  const simulated = (model: Model) => simulate(model, { guided, runs: 5 });

  it("finds a wrong step and a wrong initial state", async () => {
    expect((await simulated(skipping)).counterexample?.why?.refinement?.steps).toHaveLength(4);
    expect((await simulated(shifted)).counterexample?.length).toBe(0);
  });

  it("counts a refinement as checked if it is violated before any abstract step", async () => {
    expect((await simulated(shifted)).notChecked).toEqual([]);
  });

  it("counts a refinement as checked only if the abstract state changes", async () => {
    expect((await simulated(halving)).properties).toEqual([{ name: "refined" }]);
    expect((await simulated(constant)).notChecked).toEqual([
      { name: "refined", reason: "stutters" },
    ]);
  });
});

describe("validation of a log", () => {
  const validated = (model: Model, ...first: readonly object[]) => {
    const lines = [...first, { on: "Up" }, { on: "Up" }, { on: "Up" }];
    const log = lines.map((line) => `${JSON.stringify({ node: "counter", ...line })}\n`).join("");
    return validate(model, { log });
  };

  it.each([
    ["holds", halving],
    ["violated", skipping],
    ["violated", shifted],
    ["not-judged", constant],
  ] as const)("reports a refinement as %s", async (status, model) => {
    expect((await validated(model)).properties).toEqual([
      { name: "refined", kind: "refines", status },
    ]);
  });

  it("takes an initial state that the log gives on trust", async () => {
    const report = await validated(
      mapped((n) => n),
      { initial: { n: 1 } },
    );
    expect(report.properties[0]!.status).toBe("holds");
  });
});

describe("a specification is refused", () => {
  const withRole = (more: object, parts: object = {}): Model => {
    const roles = { counter: { ...counter.vocabulary.roles["counter"]!, ...more } };
    return { ...counter, vocabulary: { ...counter.vocabulary, roles }, ...parts };
  };
  const inRounds: Model = {
    ...counter,
    vocabulary: { ...withRole({ requests: {} }).vocabulary, synchronous: true },
    rules: { counter: { Round: () => null } },
  };

  it.each<[string, object, object]>([
    ["it has messages, such as Yes", twoPhaseCommit, { participants: 2 }],
    ["it has synchronous rounds", inRounds, {}],
    ["it has traitors", { ...counter, traitors: "top" }, {}],
    ["it has countdowns", withRole({ state: S.Struct({ n: countdown(4) }) }), {}],
    ["parameter participants is missing", twoPhaseCommit, {}],
    ["parameter top: expected", counter, { top: 10 }],
    ['unknown parameter "tops"', counter, { tops: 1 }],
    ['unknown part "default"', { default: counter }, {}],
  ])("with the message: %s", async (message, specification, parameters) => {
    const refined = refines(specification as typeof counter, counts, same, () => parameters);
    const checking = check(having(refined));
    await expect(checking).rejects.toThrow(/^property refined: cannot refine /);
    await expect(checking).rejects.toThrow(message);
  });

  it("if its rule throws, and the report names it", async () => {
    const Up = () => JSON.parse("") as null;
    const broken: typeof counter = { ...counter, rules: { counter: { Up, Reset: () => null } } };
    const { problem } = await check(having(refines(broken, counts, same)));
    expect(problem?.rule).toBe("counter.Up of counter");
  });
});

it("a function that returns no parameters makes the model invalid", async () => {
  const { problem } = await check(having(refines(counter, counts, same, () => undefined as never)));
  expect(problem?.message).toBe("expected parameters, actual undefined");
});

it("a refinement takes no forEach", async () => {
  const checking = check(having(forEach("counter", refines(counter, counts, same))));
  await expect(checking).rejects.toThrow("property refined: a refinement maps all nodes at once");
});

it.each([
  [null, "expected { counter }, actual null"],
  [{ countr: [{ n: 0 }] }, 'unknown role "countr"'],
  [{ counter: { n: 0 } }, "counter: expected a list of 1"],
  [{ counter: [] }, "a state for each node; actual one of 0"],
])("a mapping that returns %j makes the model invalid", async (result, message) => {
  const { problem } = await check(having(refines(counter, counts, () => result as never)));
  expect(problem).toMatchObject({
    rule: "property refined",
    message: expect.stringContaining(message),
  });
});
