/** Tests traitors in asynchronous models, combined with faults and other scenario options. */
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import {
  always,
  become,
  int,
  noDeadlock,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
  within,
  type Property,
  type Scenario,
} from "../../../models/language/protocol.ts";

/** Toy model in which nodes take one step on a timer, or when they receive a message. */
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ walkers: int(3, 4), traitors: int(0, 2) }),
  roles: {
    walker: {
      state: S.Struct({ steps: int(0, 1), isTold: S.Boolean, isLate: S.Boolean }),
      durable: ["steps"],
      receives: { Go: {}, Late: {} },
      timers: { Step: {}, Alarm: { about: NodeId }, Chat: {} },
    },
  },
});
const walker = rules.walker({
  Go: (node) => (node.isTold ? null : become({ ...node, isTold: true })),
  Late: (node) => (node.steps > 0 && !node.isLate ? become({ ...node, isLate: true }) : null),
  Alarm: (node, { about }, { nodes }) =>
    node.steps === 0 && about === nodes.walker.at(-1) ? become({ ...node, steps: 1 }) : null,
  // Enabled only with at least four nodes, so that in smaller tests the loyal node that is
  // simulated in a traitor's place, to identify lies, becomes quiescent.
  Chat: (node, _, { self, peers }) => (peers.length < 3 ? null : become(node, to(self, "Go"))),
  Step: (node, _, { peers }) => become({ ...node, steps: node.steps + 1 }, to(peers, "Go")),
});
const steps = observe({ walker: ({ steps, isTold }) => steps + Number(isTold) });
const late = observe({ walker: ({ isLate }, { self }) => (isLate ? `${self} late` : self) });
const walks = sometimes(steps, ({ walker }) => walker.includes(1));

/** Limits that disable all timers, so that only traitors cause steps. */
const NO_TIMERS = { Step: 0, Alarm: 0, Chat: 0 };

const walkers = (
  properties: Readonly<Record<string, Property>>,
  scenario: Partial<Scenario>,
  initially?: (steps: readonly number[]) => boolean,
) =>
  model({
    name: "walkers",
    source: "this file",
    population: ({ walkers }) => ({ walker: walkers }),
    traitors: "traitors",
    initial: {
      walker: () => [
        become({ steps: 0, isTold: false, isLate: false }),
        ...(initially ? [become({ steps: 1, isTold: false, isLate: false })] : []),
      ],
    },
    ...(initially && { initially: within(steps, ({ walker }) => initially(walker)) }),
    rules: { walker },
    properties,
    scenarios: {
      walk: {
        parameters: { walkers: 3, traitors: 1 },
        limits: NO_TIMERS,
        ...scenario,
      } as never,
    },
    bugs: {},
  });

describe("with a traitor", () => {
  it("a forged message overtakes no message in a lossy queue", async () => {
    const still = always(steps, ({ walker }) => walker.every((count) => count === 0));
    const report = await check(walkers({ still }, { network: "queue", lossy: true }));
    expect(report).toMatchObject({ verdict: "violated", counterexample: { length: 1 } });
    expect(report.counterexample!.steps[0]).not.toHaveProperty("lost");
  });

  it("`initially` constrains all nodes, and a traitor may have any initial state", async () => {
    const oneAhead = (all: readonly number[]) => all.filter((count) => count === 1).length === 1;
    // The node that starts one step ahead is either of the two loyal nodes, or the traitor.
    expect(await check(walkers({ walks }, {}, oneAhead))).toMatchObject({ initial: 3 * 3 });
  });

  it("an invalid step of the traitor's honest copy does not make the model invalid", async () => {
    const still = always(steps, ({ walker }) => walker.every((count) => count === 0));
    // Without the limit on the action `Step`, a second step would violate the state's schema.
    const report = await check(walkers({ still }, { limits: { ...NO_TIMERS, Step: 1 } }));
    expect(report).toMatchObject({
      verdict: "violated",
      problem: null,
      counterexample: { length: 1, lies: 0, minimal: true },
    });
  });

  it("one traitor's messages arrive while another traitor is partitioned away", async () => {
    const onTime = always(late, ({ walker }) => walker.join() !== "walker3 late,walker4");
    const scenario = {
      parameters: { walkers: 4, traitors: 2 },
      limits: { Step: 0, Chat: 0 },
      silence: ["Alarm"],
      // Suspecting a loyal node needs the partition, which leaves one traitor connected.
      faults: { oneWay: { times: 1, sides: [["walker1", "walker4"]] } },
    };
    const report = await check(walkers({ onTime }, scenario));
    expect(report).toMatchObject({ verdict: "violated", counterexample: { length: 3 } });
  });

  it("a deadlock is reported even though the traitor could still send", async () => {
    const goesOn = noDeadlock(steps, ({ walker }) => !walker.includes(1));
    // The message that a loyal node in the traitor's place would send is never delivered.
    expect(await check(walkers({ goesOn }, {}))).toMatchObject({
      verdict: "violated",
      counterexample: { length: 1, lies: 0, minimal: true },
    });
  });

  it("a deadlock is reported even if the traitor started down", async () => {
    const goesOn = noDeadlock(steps, () => false);
    const down = { down: ["walker1"], faults: { restart: 1 }, unused: ["restart"] } as const;
    expect(await check(walkers({ goesOn }, down))).toMatchObject({
      verdict: "violated",
      counterexample: { length: 0, lies: 0 },
    });
  });

  it("a lie is found even if the traitor's honest copy never becomes quiescent", async () => {
    const onTime = always(late, ({ walker }) => !walker.includes("walker3 late"));
    const crowd = { parameters: { walkers: 4, traitors: 1 }, limits: { ...NO_TIMERS, Alarm: 1 } };
    const report = await check(walkers({ onTime }, crowd));
    expect(report).toMatchObject({ counterexample: { length: 2, lies: 1, minimal: false } });
  });

  it("only loyal nodes use up the restart budget", async () => {
    const goesOn = noDeadlock(steps, () => false);
    const down = { down: ["walker1", "walker2"], faults: { restart: 1 } } as const;
    // One of the two crashed nodes is loyal, and restarts.
    expect(await check(walkers({ goesOn }, down))).toMatchObject({
      verdict: "violated",
      counterexample: { length: 1, lies: 0 },
    });
  });
});

it("lets a node crash in the step of a forged message that has no effect", async () => {
  const words = vocabulary({
    parameters: S.Struct({ traitors: int(1, 1) }),
    roles: { node: { state: S.Struct({}), receives: { Ping: {} } } },
  });
  const idle = words.model({
    name: "idle",
    source: "test",
    traitors: "traitors",
    population: () => ({ node: 3 }),
    initial: { node: () => [become({})] },
    rules: { node: words.rules.node({ Ping: (node) => become(node) }) },
    properties: {
      up: always(words.observe({ node: (_, { up }) => up }), ({ node }) => node.every(Boolean)),
    },
    scenarios: { one: { parameters: { traitors: 1 }, faults: { crashMidStep: 1 } } },
  });
  expect(await check(idle)).toMatchObject({ verdict: "violated", counterexample: { length: 1 } });
});
