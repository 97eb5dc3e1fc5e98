/** Tests the fewest lies, of the engine and of its oracle, against hand-computed counts. */
import { describe, expect, it } from "vitest";
import { check } from "../../checks/analyses/check/check.ts";
import {
  always,
  become,
  int,
  NodeId,
  Schema as S,
  vocabulary,
  type Scenario,
} from "../../models/language/protocol.ts";
import { minimalLies } from "./minimal-lies.ts";

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ traitors: int(1, 2) }),
  roles: {
    guard: {
      state: S.Struct({ isDone: S.Boolean }),
      receives: { Accuse: {} },
      timers: { Gone: { peer: NodeId } },
    },
    clerk: { state: S.Struct({ isAlarmed: S.Boolean }), receives: { Alarm: {} } },
  },
});
const alarmed = observe({ clerk: ({ isAlarmed }) => isAlarmed });

/** Traitors are guards. One that suspects its target has a guard accused, which alarms the clerks. */
const watch = (target: "self" | "guard" | "clerk", scenario: Scenario) =>
  model({
    name: "watch",
    source: "this file",
    population: ({ traitors }) => ({ guard: traitors, clerk: 2 }),
    traitors: { guard: "traitors" },
    initial: {
      guard: () => [become({ isDone: false })],
      clerk: () => [become({ isAlarmed: false })],
    },
    rules: {
      guard: rules.guard({
        Gone: ({ isDone }, { peer }, { self, peers, nodes }) => {
          const targets = { self: [self], guard: peers, clerk: nodes.clerk }[target];
          if (isDone || !targets.includes(peer)) return null;
          return become({ isDone: true }, to(target === "clerk" ? self : peer, "Accuse"));
        },
        Accuse: (node, _, { nodes }) => become(node, to(nodes.clerk, "Alarm")),
      }),
      clerk: rules.clerk({ Alarm: () => become({ isAlarmed: true }) }),
    },
    properties: { calm: always(alarmed, ({ clerk }) => !clerk.includes(true)) },
    scenarios: { only: scenario as never },
  });

describe.each(["perfect", "silence"])("an alarm that follows a timer in `%s`", (list) => {
  it.each([
    ["is a lie if the traitor has to suspect itself", "self", 1, {}, 1],
    ["is a lie if each of two traitors has to suspect itself", "self", 2, {}, 1],
    ["is true if one traitor suspects another", "guard", 2, {}, 0],
    ["is a lie if the suspect is loyal and up", "clerk", 1, {}, 1],
    ["is true if the suspect has crashed", "clerk", 1, { crash: 1 }, 0],
  ] as const)("%s", async (_, target, traitors, faults, lies) => {
    const scenario = { parameters: { traitors }, faults, [list]: ["Gone"] };
    const watched = watch(target, scenario);
    const { counterexample } = await check(watched);
    expect({
      engine: counterexample?.lies,
      oracle: minimalLies(watched, scenario, watched.properties, 1_000),
    }).toEqual({ engine: lies, oracle: lies });
  });
});
