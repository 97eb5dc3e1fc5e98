/** Strong fairness and `eventuallyAlways`, on models whose results are evident by inspection. */
import { describe, expect, it } from "vitest";
import { check, replay, simulate } from "../../../checks/index.ts";
import { boundsOf } from "../../../checks/reports/check/bounds-text.ts";
import {
  become,
  eventually,
  eventuallyAlways,
  Schema as S,
  vocabulary,
  within,
  type Model,
  type Property,
  type Scenario,
} from "../../../models/language/protocol.ts";
import { isIn, seen, walkOn } from "../../fuzz/liveness/graphs.ts";

type Edges = Parameters<typeof walkOn>[0]["edges"];

const walk = (live: Property, edges: Edges, scenario: Partial<Scenario> = {}): Model =>
  walkOn({ edges, properties: { live }, scenario });

/** Checks a model, and asserts that guided simulation finds a violation just if `check` does. */
const resultOf = async (model: Model) => {
  const { properties, counterexample, vacuity, assumptions } = await check(model);
  const drawn = await simulate(model, { guided: true, runs: 30, steps: 30 });
  expect(drawn.counterexample === null).toBe(counterexample === null);
  const cycle = counterexample?.steps.slice(counterexample.loop).map(({ rule }) => rule);
  return { status: properties[0]!.status, cycle, vacuity, assumptions };
};

describe("strong fairness", () => {
  const arrives = eventually(seen, isIn(6));
  const stronglyFair = ["Run"];
  const FLICKERS = { Walk: { 0: 1, 1: 0 }, Run: { 0: 6 } };

  it("forces an action that is enabled only now and then, and the verdict says so", async () => {
    expect(await resultOf(walk(arrives, FLICKERS))).toMatchObject({ status: "violated" });
    const model = walk(arrives, FLICKERS, { stronglyFair });
    expect(await resultOf(model)).toMatchObject({
      status: "holds",
      assumptions: ["fairness is strong for Run"],
    });
    expect(boundsOf(model, { scenario: Object.keys(model.scenarios)[0]! })).toContain(
      "strong fairness for: Run",
    );
  });

  it("finds a cycle inside a component that avoids the states where it is enabled", async () => {
    const edges = { Walk: { 0: 1, 1: 2, 2: 1 }, Rest: { 1: 0 }, Run: { 0: 6 } };
    expect(await resultOf(walk(arrives, edges, { stronglyFair }))).toMatchObject({
      status: "violated",
      cycle: ["walker.Walk", "walker.Walk"],
    });
  });

  it("decomposes again if avoiding one action starves another", async () => {
    const edges = { Walk: { 0: 1, 1: 2, 2: 1 }, Rest: { 1: 0 }, Run: { 0: 6 } };
    const model = walk(arrives, edges, { stronglyFair: ["Run", "Rest"] });
    expect(await resultOf(model)).toMatchObject({ status: "holds" });
  });

  it("puts into the cycle an action that only the way back enables", async () => {
    const edges = { Walk: { 0: 1, 1: 2, 2: 0, 3: 0 }, Run: { 2: 3 } };
    const { cycle } = await resultOf(walk(arrives, edges, { stronglyFair }));
    expect(cycle).toContain("walker.Run");
  });

  it("does not extend to the other actions of the node", async () => {
    const model = walk(arrives, { ...FLICKERS, Rest: { 1: 6 } }, { stronglyFair: ["Walk"] });
    expect(await resultOf(model)).toMatchObject({ status: "violated" });
  });

  it("leaves a cycle undecided that is fair only because the action's limit is used up", async () => {
    const model = walk(arrives, FLICKERS, { stronglyFair, limits: { Run: 0 } });
    expect(await resultOf(model)).toMatchObject({ status: "undecided" });
  });

  it("is checked on replay", async () => {
    const report = await check(walk(arrives, FLICKERS));
    const trace = { ...report, counterexample: report.counterexample! };
    expect(replay(walk(arrives, FLICKERS), trace).outcome).toBe("violates");
    expect(replay(walk(arrives, FLICKERS, { stronglyFair }), trace).outcome).toBe("holds");
  });

  it.each([
    [{ stronglyFair: ["Rum"] }, /name in stronglyFair.*Rum/],
    [{ stronglyFair: ["heal"] }, /name in stronglyFair.*heal/],
    [{ stronglyFair, unfair: ["Run"] }, /Run is in unfair and in stronglyFair/],
    [{ strong: ["Run"] }, /"strong".*stronglyFair lists/],
  ])("rejects %j", async (scenario, message) => {
    await expect(check(walk(arrives, FLICKERS, scenario as object))).rejects.toThrow(message);
  });
});

describe("a strongly fair message", () => {
  const { model, observe, rules, to } = vocabulary({
    parameters: S.Struct({ resends: S.Boolean }),
    roles: {
      sender: { state: S.Struct({}), timers: { Resend: {} } },
      receiver: { state: S.Struct({ has: S.Boolean }), receives: { Data: {} } },
    },
  });
  const sending = (resends: boolean, scenario: Partial<Scenario>): Model => ({
    ...model({
      name: "resend",
      source: "none",
      population: () => ({ sender: 1, receiver: 1 }),
      initial: {
        sender: ({ nodes }) => [become({}, to(nodes.receiver, "Data"))],
        receiver: () => [become({ has: false })],
      },
      rules: {
        sender: rules.sender({
          Resend: (node, _, { nodes }) =>
            resends ? become(node, to(nodes.receiver, "Data")) : null,
        }),
        receiver: rules.receiver({ Data: () => become({ has: true }) }),
      },
      properties: {
        live: eventually(observe({ receiver: ({ has }) => has }), ({ receiver }) => receiver[0]!),
      },
      scenarios: {},
    }),
    scenarios: { one: { parameters: { resends }, network: "latest", ...scenario } },
  });
  const faults = { drop: Infinity };
  const stronglyFair = ["Data"];

  it.each([
    ["arrives if it is resent forever", true, { faults, stronglyFair }, "holds"],
    ["arrives in a set network too", true, { faults, stronglyFair, network: "set" }, "holds"],
    ["may be lost if it is sent once", false, { faults, stronglyFair }, "violated"],
    [
      "is not lost by a limit on resends",
      true,
      { faults, stronglyFair, limits: { Resend: 1 } },
      "undecided",
    ],
    ["may always be lost under weak fairness", true, { faults }, "violated"],
  ] as const)("%s", async (_, resends, scenario, status) => {
    expect(await resultOf(sending(resends, scenario))).toMatchObject({ status });
  });

  it("needs explicit drops", async () => {
    await expect(check(sending(false, { lossy: true, stronglyFair }))).rejects.toThrow(
      "use faults: { drop: Infinity }",
    );
  });
});

describe("eventuallyAlways", () => {
  const stays = eventuallyAlways(seen, isIn(2, 3));

  it.each([
    ["holds if runs end in the goal", { Walk: { 0: 2, 2: 1, 1: 3 } }, "holds"],
    ["holds if runs cycle within the goal", { Walk: { 0: 2, 2: 3, 3: 2 } }, "holds"],
    [
      "holds if only unfair cycles leave the goal",
      { Walk: { 0: 2, 2: 0 }, Run: { 0: 3, 2: 3 } },
      "holds",
    ],
    ["is violated by a run that ends after the goal", { Walk: { 0: 2, 2: 1 } }, "violated"],
    ["is violated by a cycle through the goal", { Walk: { 0: 2, 2: 1, 1: 2 } }, "violated"],
  ])("%s", async (_, edges, status) => {
    expect(await resultOf(walk(stays, edges))).toMatchObject({ status });
  });

  it("shows a cycle that leaves the goal, though a shorter one stays in it", async () => {
    const edges = { Walk: { 0: 2, 2: 3, 3: 2, 4: 5, 5: 2 }, Run: { 3: 4 } };
    expect((await resultOf(walk(stays, edges))).cycle).toContain("walker.Run");
  });

  it("is undecided if only a bound keeps a run in the goal", async () => {
    const edges = { Walk: { 0: 2, 1: 2 }, Run: { 2: 1 } };
    const limits = { Run: 1 };
    expect(await resultOf(walk(stays, edges, { limits }))).toMatchObject({
      vacuity: [
        "live is undecided: some runs end at the limit of Run, after which the goal may fail again",
      ],
    });
    const cut = { within: within(seen, isIn(0)) };
    expect(await resultOf(walk(stays, edges, cut))).toMatchObject({ status: "undecided" });
    const calm = { limits, unfair: ["Run"] };
    expect(await resultOf(walk(stays, edges, calm))).toMatchObject({ status: "holds" });
  });
});
