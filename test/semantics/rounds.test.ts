/** Tests synchronous rounds without traitors: when messages are delivered, and in which order. */
import { describe, expect, it } from "vitest";
import { assertHolds, check, checkAll, simulate } from "../../checks/index.ts";
import {
  always,
  become,
  int,
  Schema as S,
  sometimes,
  vocabulary,
  type Model,
} from "../../models/language/protocol.ts";
import { calls, heard, hears } from "./round-toys.ts";
import { searchCounts } from "../support/toys.ts";

const always1 = (...log: readonly string[]) =>
  always(
    heard,
    ({ listener }) =>
      listener[0]!.length === 0 || JSON.stringify(listener[0]) === JSON.stringify(log),
  );
const sometimes1 = (...log: readonly string[]) =>
  sometimes(heard, ({ listener }) => JSON.stringify(listener[0]) === JSON.stringify(log));

describe("a round", () => {
  it("delivers the messages sent in the previous round", async () => {
    const properties = {
      next: always(hears, ({ listener }) => listener.flat().every((round) => round === 1)),
      some: sometimes(hears, ({ listener }) => listener.flat().length === 2),
    };
    const report = await check(calls({ notes: [[1], [0]], properties }));
    expect(report.verdict).toBe("holds-within-bounds");
  });

  it("delivers messages by sender, and then in canonical order", async () => {
    const log = ["speaker1:0", "speaker1:1", "speaker2:0"];
    const properties = { all: always1(...log), some: sometimes1(...log) };
    const report = await check(calls({ notes: [[1, 0], [0]], properties, inboxOrder: "fixed" }));
    expect(report.verdict).toBe("holds-within-bounds");
  });

  it("delivers equal copies one by one", async () => {
    const log = ["speaker:1", "speaker:1"];
    const properties = { all: always1(...log), some: sometimes1(...log) };
    const report = await check(calls({ notes: [[1, 1]], properties }));
    expect(report.verdict).toBe("holds-within-bounds");
  });

  it("consumes messages that are not accepted", async () => {
    const takes = (before: readonly object[], note: number) => note === 1 || before.length > 0;
    const properties = { all: always1("speaker:1"), some: sometimes1("speaker:1") };
    const report = await check(
      calls({ notes: [[0, 1]], takes, properties, until: 3, inboxOrder: "fixed" }),
    );
    expect(report.verdict).toBe("holds-within-bounds");
  });

  it("gives every node one turn, and is the last if no rule fires", async () => {
    // The initial state, plus one step of each of two nodes in three rounds: round 0 sends, round 1
    // receives, round 2 is idle.
    expect(await searchCounts(calls({ notes: [[1]] }))).toEqual([7, 7, 7]);
    expect(await searchCounts(calls({ notes: [[1], [1]], until: 4 }))).toEqual([19, 19, 19]);
  });

  it("lets a node notice a missing message", async () => {
    const properties = {
      waits: sometimes(heard, ({ listener }) => listener[0]!.length === 0),
      never: sometimes(heard, ({ listener }) => listener[0]!.length > 0),
    };
    const report = await check(calls({ notes: [[]], properties }));
    expect(report).toMatchObject({ verdict: "vacuous", states: 7 });
  });
});

describe("a counterexample in synchronous rounds", () => {
  it("has all turns as its steps, and the number of received messages as its length", async () => {
    const properties = { deaf: always(heard, ({ listener }) => listener[1]!.length === 0) };
    const { counterexample } = await check(calls({ notes: [[1, 0]], listeners: 2, properties }));
    expect(counterexample).toMatchObject({ length: 4, lies: 0, traitors: [], minimal: true });
    expect(counterexample!.steps.map(({ round, node }) => `${round} ${node}`)).toEqual([
      "0 speaker",
      "0 listener1",
      "0 listener2",
      "1 speaker",
      "1 listener1",
      "1 listener2",
    ]);
    expect(counterexample!.steps[5]!.reads.map(({ message }) => message!.payload)).toEqual([
      { note: 0 },
      { note: 1 },
    ]);
  });

  it("includes a message whose rule was disabled", async () => {
    const properties = { deaf: always(heard, ({ listener }) => listener[0]!.length === 0) };
    const takes = (_: unknown, note: number) => note === 1;
    const { counterexample } = await check(calls({ notes: [[0, 1]], takes, properties }));
    const rules = counterexample!.steps[3]!.reads.map(({ rule }) => rule);
    expect(rules).toEqual([null, "listener.Note"]);
  });
});

describe("a synchronous model", () => {
  const over = (scenario: object): Model => calls({ notes: [[1]], ...scenario });

  it.each([
    ["network", { network: "bag" }],
    ["limits", { limits: {} }],
    ["faults", { faults: { crash: 1 } }],
    ["lossy", { lossy: true }],
    ["nodes that are down", { down: ["listener"] }],
    ["nodes that are apart", { apart: ["listener"] }],
  ])("rejects a scenario with %s", async (part, scenario) => {
    await expect(check(over(scenario))).rejects.toThrow(
      `scenario only: calls runs in synchronous rounds, which take no ${part}`,
    );
  });

  const odd = (role: object): Model => {
    const { model } = vocabulary({
      parameters: S.Struct({ traitors: int(0, 1) }),
      synchronous: true,
      roles: { node: { state: S.Struct({}), ...role } },
    });
    return model({
      name: "odd",
      source: "nobody",
      population: () => ({ node: 1 }),
      initial: { node: () => [become({})] },
      rules: { node: { Tick: () => null, Round: () => null } } as never,
      properties: {},
      scenarios: { only: { parameters: { traitors: 0 } } },
    });
  };

  it.each([
    ["timers", { timers: { Tick: {} } }, "no timers: role node has its Round instead"],
    [
      "requests",
      { requests: { Tick: {} } },
      "no requests: put the inputs of role node in its initial states",
    ],
  ])("cannot declare %s", async (_, role, message) => {
    await expect(check(odd(role))).rejects.toThrow(message);
  });

  it("needs a rule for the end of a round", async () => {
    const model = odd({});
    const report = await check({ ...model, rules: { node: {} } });
    expect(report.problem).toMatchObject({ message: "it has no rule", rule: "node.Round" });
    expect(JSON.stringify(report.problem)).toContain("Round: () => null ignores the event");
  });

  it("may have a role that does nothing at the end of a round", async () => {
    const { model, observe, to } = vocabulary({
      parameters: S.Struct({}),
      synchronous: true,
      roles: {
        caller: { state: S.Struct({}) },
        listener: { state: S.Struct({ calls: int(0, 2) }), receives: { Call: {} } },
      },
    });
    const counts = observe({ listener: (node) => node.calls });
    const idle = model({
      name: "idle",
      source: "nobody",
      population: () => ({ caller: 1, listener: 1 }),
      initial: { caller: () => [become({})], listener: () => [become({ calls: 0 })] },
      rules: {
        caller: {
          Round: (node, { round }, { nodes }) =>
            round === 1 ? become(node, to(nodes.listener, "Call")) : null,
        },
        listener: { Call: (node) => become({ calls: node.calls + 1 }), Round: () => null },
      },
      properties: { once: always(counts, ({ listener }) => listener[0]! < 2) },
      scenarios: { only: { parameters: {} } },
    });

    await assertHolds(idle);
    expect((await checkAll([idle])).results).toMatchObject([{ ok: true }]);
    const sample = await simulate(idle, { runs: 10 });
    expect([sample.verdict, sample.refused]).toEqual(["nothing-found", undefined]);
  });
});
