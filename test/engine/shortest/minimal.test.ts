/**
 * Checks that the reported counterexample is minimal among the shortest, by running all action
 * sequences of that length in the interpreter.
 */
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import { catalogue } from "../../../models/index.ts";
import {
  always,
  alwaysStep,
  atQuiescence,
  become,
  int,
  NodeId,
  Schema as S,
  vocabulary,
  type Joint,
  type Model,
} from "../../../models/language/protocol.ts";
import { graph, seen, placeOrDown, stepsOf } from "../../support/toys.ts";
import { bruteForce, costOf } from "./brute-force.ts";

describe("the reported counterexample", () => {
  it.each([
    ["two-phase-commit", "decides-on-first-vote", 30, [0, 3, 0, 3]],
    ["le-lann", "sends-its-own-id-last", 2, [0, 3, 1, 3]],
    ["chang-roberts", "ids-are-shared", 48, [0, 3, 1, 3]],
    ["presumed-abort", "commits-when-uncertain", 8, [0, 2, 0, 1]],
    ["three-phase-commit", "nobody-takes-over", 20, [1, 3, 0, 2]],
    ["token-ring-election", "initiator-leads", 5, [1, 4, 0, 4]],
  ])(
    "of %s with %s has the minimal cost among all %i of its length",
    async (name, bug, count, cost) => {
      const model = catalogue.find((entry) => entry.name === name)!;
      const { counterexample } = await check(model, { bug });
      const { length } = counterexample!;
      const property = model.bugs[bug]!.breaks;
      const minimum = bruteForce(model, { bug, property, checked: [property], length });
      expect(costOf(counterexample!)).toEqual(cost);
      expect(minimum).toEqual({ best: cost, found: count });
    },
  );
});

describe("among equally short counterexamples, the checker prefers", () => {
  const shown = async (model: Model) => stepsOf(await check(model));

  it("fewer faults, even though a crash comes first in the order of actions", async () => {
    const holds = always(placeOrDown, ({ walker }) => walker[0] !== "down" && walker[1] !== "b");
    const model = graph({ a: ["b"] }, { walkers: 2, faults: { crash: 1 }, properties: { holds } });
    expect(await shown(model)).toEqual(["walker2 request Go b"]);
  });

  it("fewer nodes, even though another trace starts with an earlier action", async () => {
    const violating = new Set(["b,c", "a,d", "d,a"]);
    const holds = always(seen, ({ walker }) => !violating.has(walker.join()));
    const model = graph({ a: ["b", "c"], c: ["d"] }, { walkers: 2, properties: { holds } });
    expect(await shown(model)).toEqual(["walker1 request Go c", "walker1 request Go d"]);
  });

  it("fewer distinct payload values", async () => {
    const holds = always(seen, ({ walker }) => !["b,c", "c,c"].includes(walker.join()));
    const model = graph({ a: ["b", "c"] }, { walkers: 2, properties: { holds } });
    expect(await shown(model)).toEqual(["walker1 request Go c", "walker2 request Go c"]);
  });

  it("fewer context switches between nodes", async () => {
    const holds = always(seen, ({ walker }) => walker.join() !== "c,c");
    const model = graph({ a: ["b"], b: ["c"] }, { walkers: 2, properties: { holds } });
    const steps = await shown(model);
    expect(steps?.map((step) => step.slice(0, 7))).toEqual([
      "walker1",
      "walker1",
      "walker2",
      "walker2",
    ]);
  });

  it("fewer context switches, even though the best prefix is not the first", async () => {
    const role = {
      state: S.Struct({ n: int(0, 2) }),
      requests: { Start: {} },
      receives: { Go: {} },
    };
    const { model, observe, rules, to } = vocabulary({
      parameters: S.Struct({}),
      roles: { peer: role },
    });
    const relay = model({
      name: "relay",
      source: "a drawing",
      population: () => ({ peer: 2 }),
      initial: { peer: () => [become({ n: 0 })] },
      rules: {
        peer: rules.peer({
          Start: (
            { n },
            _,
            {
              self,
              nodes: {
                peer: [first],
              },
            },
          ) => (n > 0 ? null : become({ n: 1 }, ...(self === first ? [] : [to(first!, "Go")]))),
          Go: ({ n }) => (n === 1 ? become({ n: 2 }) : null),
        }),
      },
      properties: {
        early: always(observe({ peer: ({ n }) => n }), ({ peer }) => !peer.includes(2)),
      },
      scenarios: { only: { parameters: {} } },
    });
    const { counterexample } = await check(relay);
    expect(counterexample?.steps.map(({ node }) => node)).toEqual(["peer2", "peer1", "peer1"]);
  });

  it("two node ids to one other payload value", async () => {
    const { model, observe, rules } = vocabulary({
      parameters: S.Struct({}),
      roles: {
        peer: {
          state: S.Struct({ said: int(0, 2), named: int(0, 2) }),
          requests: { Say: { value: int(0, 0) }, Name: { who: NodeId } },
        },
      },
    });
    const most = observe({ peer: ({ said, named }) => Math.max(said, named) });
    const roll = model({
      name: "roll",
      source: "a drawing",
      population: () => ({ peer: 2 }),
      initial: { peer: () => [become({ said: 0, named: 0 })] },
      rules: {
        peer: rules.peer({
          Say: (node) => (node.said < 2 ? become({ ...node, said: node.said + 1 }) : null),
          Name: (node, { who }, { nodes }) =>
            who === nodes.peer[node.named] ? become({ ...node, named: node.named + 1 }) : null,
        }),
      },
      properties: { few: always(most, ({ peer }) => !peer.includes(2)) },
      scenarios: { only: { parameters: {} } },
    });
    expect(await shown(roll)).toEqual(["peer1 request Name peer1", "peer1 request Name peer2"]);
  });

  it("the minimal cost for action properties and quiescence properties too", async () => {
    const goesUp = alwaysStep(seen, (before, after) => before.walker[0]! <= after.walker[0]!);
    const rests = atQuiescence(seen, ({ walker }) => !walker.includes("d"));
    const edges = { a: ["b", "c"], b: ["a"], c: ["d"] } as const;
    const back = graph(edges, { walkers: 2, properties: { goesUp } });
    expect(await shown(back)).toEqual(["walker1 request Go b", "walker1 request Go a"]);
    const stopped = graph({ a: ["b", "c"], c: ["d"] }, { walkers: 2, properties: { rests } });
    expect(await shown(stopped)).toEqual([
      "walker1 request Go b",
      "walker2 request Go c",
      "walker2 request Go d",
    ]);
  });

  it("fewer distinct payload values, however many paths lead to a state", async () => {
    const { model, observe, rules } = vocabulary({
      parameters: S.Struct({}),
      roles: {
        clock: { state: S.Struct({ n: int(0, 3) }), requests: { Tick: { v: int(0, 40) } } },
      },
    });
    const n = observe({ clock: (state) => state.n });
    const last = model({
      name: "last",
      source: "a drawing",
      population: () => ({ clock: 1 }),
      initial: { clock: () => [become({ n: 0 })] },
      rules: {
        clock: rules.clock({
          Tick: ({ n: now }, { v }) =>
            now < 2 ? become({ n: now + 1 }) : v === 40 ? become({ n: 3 }) : null,
        }),
      },
      properties: { early: always(n, ({ clock }) => clock[0] !== 3) },
      scenarios: { only: { parameters: {} } },
      bugs: {},
    });
    expect(await shown(last)).toEqual(Array.from({ length: 3 }, () => "clock request Tick 40"));
  });

  it("a joint step with fewer partners, even though another is declared first", async () => {
    const { model, observe, rules } = vocabulary({
      parameters: S.Struct({}),
      roles: { peer: { state: S.Struct({ met: S.Boolean }), requests: { Rest: {} } } },
    });
    const meet = (partners: number): Joint<"peer", "peer", { met: boolean }, { met: boolean }> => ({
      role: "peer",
      with: "peer",
      partners,
      rule: (_, others) => ({
        node: become({ met: true }),
        partners: others.map((other) => become(other)),
      }),
    });
    const party = model({
      name: "party",
      source: "a drawing",
      population: () => ({ peer: 4 }),
      initial: { peer: () => [become({ met: false })] },
      rules: { peer: rules.peer({ Rest: () => null }) },
      joint: { Dance: meet(3), Talk: meet(1) },
      properties: {
        alone: always(observe({ peer: ({ met }) => met }), ({ peer }) => !peer.includes(true)),
      },
      scenarios: { only: { parameters: {} } },
      bugs: {},
    });
    const { counterexample } = await check(party);
    const shapes = counterexample?.steps.map(({ message, partners }) => [
      message?.tag,
      partners.length,
    ]);
    expect(shapes).toEqual([["Talk", 1]]);
  });
});
