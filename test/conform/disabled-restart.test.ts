/** Tests `reproduce` on a node whose `Restart` rule is disabled, in the model or by its bug. */
import { expect, it } from "vitest";
import { check, reproduce } from "../../checks/index.ts";
import type { RunningNode } from "../../impl/adapter.ts";
import {
  always,
  atQuiescence,
  become,
  eventually,
  Schema as S,
  temporal,
  vocabulary,
} from "../../models/language/protocol.ts";

const { model, observe } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    node: { state: S.Struct({ status: S.Literal("down", "idle", "serving") }), durable: [] },
    lamp: { state: S.Struct({ isOn: S.Boolean }), timers: { Switch: {} } },
  },
});
const serving = observe({ node: ({ status }) => status === "serving" });
const RETURNS = { node: { Restart: () => become({ status: "serving" as const }) } };
const RETIRES = { node: { Restart: () => null } };

const modelWith = (rules: typeof RETURNS | typeof RETIRES) =>
  model({
    name: "restarts",
    source: "a test",
    population: () => ({ node: 1, lamp: 1 }),
    initial: { node: () => [become({ status: "down" })], lamp: () => [become({ isOn: false })] },
    rules: { ...rules, lamp: { Switch: ({ isOn }) => (isOn ? null : become({ isOn: true })) } },
    properties: {
      "ends-up": atQuiescence(serving, ({ node }) => node[0]!),
      recovers: eventually(serving, ({ node }) => node[0]!),
      "stays-down": always(serving, ({ node }) => !node[0]),
    },
    scenarios: { only: { parameters: {}, down: ["node"], faults: { restart: 1 } } },
    bugs: {
      returns: { in: "only", breaks: "stays-down", rules: RETURNS },
      "ends-down": { in: "only", breaks: "ends-up", rules: RETIRES },
      "never-recovers": { in: "only", breaks: "recovers", rules: RETIRES },
      "all-stop": {
        in: "only",
        breaks: "recovers",
        rules: { ...RETIRES, lamp: { Switch: () => null } },
      },
    },
  });

const running = (status: string): RunningNode => ({
  state: () => ({ status }),
  take: () => [],
  restarted: () => running("serving"),
});
const adapter = { roles: { node: () => running("down"), lamp: "model" } } as const;

/** A node that refuses to serve after a restart. */
const inert = (): RunningNode => ({ ...running("down"), restarted: () => running("idle") });

/** A lamp that, unlike the model's, never stops switching. */
const blinking = (): RunningNode => {
  let isOn = false;
  return {
    state: () => ({ isOn }),
    take: () => {
      isOn = !isOn;
      return [];
    },
  };
};

it.for([
  ["ends-up", RETIRES],
  ["recovers", RETIRES],
  ["stays-down", RETURNS],
] as const)("reproduces the model's own violation of %s", async ([property, rules]) => {
  const reproduction = await reproduce(modelWith(rules), adapter, { properties: [property] });
  expect(reproduction).toMatchObject({ verdict: "violated", departure: null });
});

it.for([
  ["violated", adapter.roles.node],
  ["nothing-found", inert],
] as const)("plays a restart that only a bug enables: %s", async ([verdict, node]) => {
  const roles = { ...adapter.roles, node };
  expect(await reproduce(modelWith(RETIRES), { roles }, { bug: "returns" })).toMatchObject({
    verdict,
  });
});

it("plays a restart that only a bug enables before it judges the end of the run", async () => {
  const retired = { ...modelWith(RETIRES), population: () => ({ node: 1, lamp: 0 }) };
  const trace = { ...(await check(retired, { bug: "returns" })), property: "ends-up" };
  const reproduction = await reproduce(retired, adapter, { trace });
  expect(reproduction).toMatchObject({ verdict: "unknown", trace: { length: 1 } });
});

it.for(["ends-down", "never-recovers", "all-stop"])(
  "cannot test %s, which disables a restart",
  async (bug) => {
    for (const lamp of ["model", blinking] as const) {
      const roles = { ...adapter.roles, lamp };
      expect(await reproduce(modelWith(RETURNS), { roles }, { bug })).toMatchObject({
        verdict: "unknown",
        reason: "the run needs node to stay down, which an adapter cannot test",
      });
    }
  },
);

it.for([
  ["recovers", "unknown", "the run needs node to stay down, which an adapter cannot test"],
  ["stays-dark", "nothing-found", null],
] as const)(
  "judges %s after a departure at another node: %s",
  async ([breaks, verdict, reason]) => {
    const base = modelWith(RETURNS);
    const isOn = observe({ lamp: (lamp) => lamp.isOn });
    const staysDark = temporal(isOn, "[]dark", { dark: ({ lamp }) => !lamp[0] });
    const darkLamp = {
      ...base,
      rules: { ...base.rules, lamp: { Switch: () => null } },
      properties: { ...base.properties, "stays-dark": staysDark },
      bugs: { lit: { in: "only", breaks, rules: { ...base.rules, ...RETIRES } } },
    };
    const lamp = (): RunningNode => ({ state: () => ({ isOn: false }), take: () => [] });
    const roles = { ...adapter.roles, lamp };
    expect(await reproduce(darkLamp, { roles }, { bug: "lit" })).toMatchObject({
      verdict,
      departure: { node: "lamp" },
      reason,
    });
  },
);

it("passes code that continues the run, although an unrelated node could restart", async () => {
  const base = modelWith(RETURNS);
  const stuckLamp = {
    ...base,
    properties: {
      lights: eventually(observe({ lamp: ({ isOn }) => isOn }), ({ lamp }) => lamp[0]!),
    },
    scenarios: { only: { ...base.scenarios["only"]!, unfair: ["restart"] } },
    bugs: { stuck: { in: "only", breaks: "lights", rules: { lamp: { Switch: () => null } } } },
  };
  const roles = { ...adapter.roles, lamp: blinking };
  expect(await reproduce(stuckLamp, { roles }, { bug: "stuck" })).toMatchObject({
    verdict: "nothing-found",
  });
});
