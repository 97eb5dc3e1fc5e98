/** A run that only a default of the scenario excludes fails the check, until the default is stated. */
import { describe, expect, it } from "vitest";
import { check, follow, replay, startRun, UsageError } from "../../../checks/index.ts";
import { violationEnding } from "../../../checks/reports/check/violation-ending.ts";
import type { Relaxation } from "../../../checks/results/trace.ts";
import { recordedOf } from "../../../checks/semantics/traces/recorded.ts";
import {
  always,
  become,
  int,
  Schema as S,
  vocabulary,
  type Model,
  type Scenario,
} from "../../../models/language/protocol.ts";
import retry from "../../reference/late-retry.ts";
import { calls, heard } from "../../semantics/round-toys.ts";

const HOLDS = "holds-within-bounds";

const varied = (model: Model, change: Partial<Scenario>): Model => {
  const [name, scenario] = Object.entries(model.scenarios)[0]!;
  const connections = { ...scenario.connections, ...change.connections };
  const isConnected = Object.keys(connections).length > 0;
  const changed = { ...scenario, ...change, ...(isConnected && { connections }) };
  return { ...model, scenarios: { [name]: changed } };
};

const only = (model: Model, name: string): Model => ({
  ...model,
  properties: { [name]: model.properties[name]! },
  bugs: {},
});

const halfOpen = only(retry, "finishes");
const readsLate = varied(
  {
    ...only(retry, "last-write-stays"),
    rules: {
      ...retry.rules,
      server: { ...retry.rules["server"], ...retry.bugs["applies-old-writes"]!.rules!["server"] },
    },
  } as Model,
  { connections: { closesFirst: ["client", "server"] } },
);
const overtaken = calls({
  notes: [[0], [1]],
  properties: { sorted: always(heard, ({ listener }) => listener[0]![0] !== "speaker2:1") },
});

/** Each role takes one turn. The property says that the last role never moves before the first. */
const turns = (count: number): Model => {
  const names = ["a", "b", "c", "d"].slice(0, count);
  const each = <T>(value: T) => Object.fromEntries(names.map((name) => [name, value]));
  const { model } = vocabulary({
    parameters: S.Struct({}),
    synchronous: true,
    roles: each({ state: S.Struct({ moved: S.Boolean }) }),
  });
  const moved = each((node: { moved: boolean }) => node.moved);
  return model({
    name: "turns",
    source: "none",
    population: () => each(1),
    initial: each(() => [become({ moved: false })]),
    rules: each({
      Round: (node: { moved: boolean }) => (node.moved ? null : become({ moved: true })),
    }),
    properties: { inTurn: always(moved, (it) => it["a"]![0]! || !it[names.at(-1)!]![0]) },
    scenarios: { only: {} },
  });
};

describe.each<[Relaxation["kind"], Model, Partial<Scenario>, string]>([
  [
    "no-half-open",
    varied(halfOpen, { connections: { closesFirst: ["client"], readsAfterClose: [] } }),
    { connections: { halfOpen: [] } },
    "connections: { halfOpen: [] }",
  ],
  [
    "no-read-after-close",
    readsLate,
    { connections: { readsAfterClose: [] } },
    "connections: { readsAfterClose: [] }",
  ],
  ["inbox-order", overtaken, { inboxOrder: "fixed" }, 'inboxOrder: "fixed"'],
  ["turn-order", turns(2), { accepts: ["turn-order"] }, 'accepts: ["turn-order"]'],
  ["turn-order", turns(4), { accepts: ["turn-order"] }, 'accepts: ["turn-order"]'],
])("a run against the default %s", (kind, model, statement, line) => {
  it("is a violation that replays from its document, its test and its path", async () => {
    const report = await check(model);
    const trace = report.counterexample!;
    expect([report.verdict, trace.relaxed?.at(-1)?.kind]).toEqual(["violated", kind]);

    for (const saved of [report, recordedOf(report, Object.keys(model.properties))])
      expect(replay(model, JSON.parse(JSON.stringify(saved))).outcome).toBe("violates");
    expect(follow(model, trace.path!)).toMatchObject({
      outcome: "violates",
      trace: { relaxed: trace.relaxed, steps: trace.steps },
    });
  });

  it("is gone after the line that the ending names", async () => {
    const { property, counterexample } = await check(model);
    const { details } = violationEnding("", property!, counterexample, false);
    expect(details!.at(-1)).toContain(`if your system guarantees that, add ${line} to the`);
    expect((await check(varied(model, statement))).verdict).toBe(HOLDS);
  });

  it("stays an assumption if the scenario accepts it", async () => {
    const report = await check(varied(model, { accepts: [kind] }));
    expect(report).toMatchObject({ verdict: HOLDS, assumed: [{ kind }] });
  });
});

it("a saved run no longer replays once the scenario states the default", async () => {
  const saved = JSON.parse(JSON.stringify(await check(readsLate)));
  const stated = varied(readsLate, { connections: { readsAfterClose: [] } });
  expect(replay(stated, saved).outcome).toBe("cannot-happen");
});

it("a stated order of inboxes is not blamed on the order of turns", async () => {
  const still = { state: S.Struct({ spoken: S.Boolean }) };
  const { model, observe, to } = vocabulary({
    parameters: S.Struct({}),
    synchronous: true,
    roles: {
      a: still,
      b: still,
      sink: { state: S.Struct({ first: S.Literal("none", "a", "b") }), receives: { Hi: {} } },
    },
  });
  const start = () => [become({ spoken: false })];
  const seen = observe({ a: (node) => node, b: (node) => node, sink: ({ first }) => first });
  const greeting = model({
    name: "greeting",
    source: "none",
    population: () => ({ a: 1, b: 1, sink: 1 }),
    initial: { a: start, b: start, sink: () => [become({ first: "none" })] },
    rules: {
      a: {
        Round: (it, _, { nodes }) =>
          it.spoken ? null : become({ spoken: true }, to(nodes.sink, "Hi")),
      },
      b: {
        Round: (it, _, { nodes }) =>
          it.spoken ? null : become({ spoken: true }, to(nodes.sink, "Hi")),
      },
      sink: {
        Hi: ({ first }, { from }) =>
          first === "none" ? become({ first: from === "a" ? "a" : "b" }) : null,
        Round: () => null,
      },
    },
    properties: { sorted: always(seen, ({ sink }) => sink[0] !== "b") },
    scenarios: { only: { inboxOrder: "fixed" } },
  });
  expect((await check(greeting)).verdict).toBe(HOLDS);
});

it("an unknown default in a path or a script is refused", () => {
  expect(() => follow(halfOpen, "no-half-opn:0")).toThrow(/did you mean "no-half-open"/);
  expect(() => follow(turns(2), "turn-order+b+z:0")).toThrow(UsageError);
  expect(() => startRun(halfOpen, { relaxed: [{ kind: "inbox-order" }] })).toThrow(
    "inbox-order needs a model in synchronous rounds",
  );
});

it("a traitor repeats its vote as often as a quorum needs", async () => {
  const { model, observe } = vocabulary({
    parameters: S.Struct({ traitors: int(0, 1) }),
    synchronous: true,
    roles: {
      voter: { state: S.Struct({}) },
      teller: { state: S.Struct({ votes: S.Int, accepts: S.Boolean }), receives: { Yes: {} } },
    },
  });
  const seen = observe({ teller: ({ accepts }) => accepts });
  const report = await check(
    model({
      name: "tally",
      source: "none",
      population: () => ({ voter: 2, teller: 1 }),
      traitors: { voter: "traitors" },
      initial: { voter: () => [become({})], teller: () => [become({ votes: 0, accepts: false })] },
      rules: {
        voter: { Round: () => null },
        teller: {
          Yes: (node, { round }) =>
            round === 1 ? become({ ...node, votes: node.votes + 1 }) : null,
          Round: ({ votes }, { round }) =>
            round <= 1 ? become({ votes: 0, accepts: votes >= 100 }) : null,
        },
      },
      properties: {
        refuses: always(seen, ({ teller }) => !teller[0]),
      },
      scenarios: { only: { parameters: { traitors: 1 } } },
    }),
  );
  expect(report).toMatchObject({ verdict: "violated", counterexample: { length: 100, lies: 1 } });
});
