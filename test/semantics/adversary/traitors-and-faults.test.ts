/** Traitors in asynchronous networks, beside what else a scenario may have. */
import { Schema as S } from "@effect/schema";
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import {
  always,
  become,
  int,
  noDeadlock,
  NodeId,
  sometimes,
  vocabulary,
  within,
  type Property,
  type Scenario,
} from "../../../models/language/protocol.ts";

/** Nodes that take one step by themselves, or when another one tells them to. */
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
  // Only a crowd chats, so that the shadows of other traitors come to rest.
  Chat: (node, _, { self, peers }) => (peers.length < 3 ? null : become(node, to(self, "Go"))),
  Step: (node, _, { peers }) => become({ ...node, steps: node.steps + 1 }, to(peers, "Go")),
});
const steps = observe({ walker: ({ steps, isTold }) => steps + Number(isTold) });
const late = observe({ walker: ({ isLate }, { self }) => (isLate ? `${self} late` : self) });
const walks = sometimes(steps, ({ walker }) => walker.includes(1));

/** Nothing happens but what a traitor makes of it. */
const QUIET = { Step: 0, Alarm: 0, Chat: 0 };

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
        limits: QUIET,
        ...scenario,
      } as never,
    },
    bugs: {},
  });

describe("with a traitor", () => {
  it("a lie overtakes nothing in a lossy queue", async () => {
    const still = always(steps, ({ walker }) => walker.every((count) => count === 0));
    const report = await check(walkers({ still }, { network: "queue", lossy: true }));
    expect(report).toMatchObject({ verdict: "violated", counterexample: { length: 1 } });
    expect(report.counterexample!.steps[0]).not.toHaveProperty("lost");
  });

  it("`initially` speaks of all nodes, and a traitor may have started in any way", async () => {
    const oneAhead = (all: readonly number[]) => all.filter((count) => count === 1).length === 1;
    // The one ahead is either of the two loyal nodes, or the traitor.
    expect(await check(walkers({ walks }, {}, oneAhead))).toMatchObject({ initial: 3 * 3 });
  });

  it("what a loyal node in its place could not do is no fault of the model", async () => {
    const still = always(steps, ({ walker }) => walker.every((count) => count === 0));
    // Without its limit, a second step would leave the schema.
    const report = await check(walkers({ still }, { limits: { ...QUIET, Step: 1 } }));
    expect(report).toMatchObject({
      verdict: "violated",
      problem: null,
      counterexample: { length: 1, lies: 0, minimal: true },
    });
  });

  it("one traitor is heard while another one is cut off", async () => {
    const onTime = always(late, ({ walker }) => walker.join() !== "walker3 late,walker4");
    const scenario = {
      parameters: { walkers: 4, traitors: 2 },
      limits: { Step: 0, Chat: 0 },
      silence: ["Alarm"],
      // The alarm about a loyal node needs the cut, which leaves one of the traitors to be heard.
      faults: { oneWay: { times: 1, sides: [["walker1", "walker4"]] } },
    };
    const report = await check(walkers({ onTime }, scenario));
    expect(report).toMatchObject({ verdict: "violated", counterexample: { length: 3 } });
  });

  it("a run is stuck although it could speak", async () => {
    const goesOn = noDeadlock(steps, ({ walker }) => !walker.includes(1));
    // What the traitor would have sent to the other node, had it been loyal, is never read.
    expect(await check(walkers({ goesOn }, {}))).toMatchObject({
      verdict: "violated",
      counterexample: { length: 1, lies: 0, minimal: true },
    });
  });

  it("a run is stuck although it was down at the start", async () => {
    const goesOn = noDeadlock(steps, () => false);
    const down = { down: ["walker1"], faults: { restart: 1 }, unused: ["restart"] } as const;
    expect(await check(walkers({ goesOn }, down))).toMatchObject({
      verdict: "violated",
      counterexample: { length: 0, lies: 0 },
    });
  });

  it("a lie is found although a loyal node in its place would never be quiet", async () => {
    const onTime = always(late, ({ walker }) => !walker.includes("walker3 late"));
    const crowd = { parameters: { walkers: 4, traitors: 1 }, limits: { ...QUIET, Alarm: 1 } };
    const report = await check(walkers({ onTime }, crowd));
    expect(report).toMatchObject({ counterexample: { length: 2, lies: 1, minimal: false } });
  });

  it("only loyal nodes use up a budget of restarts", async () => {
    const goesOn = noDeadlock(steps, () => false);
    const down = { down: ["walker1", "walker2"], faults: { restart: 1 } } as const;
    // One of them is loyal, and comes up.
    expect(await check(walkers({ goesOn }, down))).toMatchObject({
      verdict: "violated",
      counterexample: { length: 1, lies: 0 },
    });
  });
});
