/** Tests `reproduce` on a node whose `Restart` rule is disabled, which an adapter cannot express. */
import { expect, it } from "vitest";
import { reproduce } from "../../checks/index.ts";
import type { RunningNode } from "../../impl/adapter.ts";
import {
  always,
  atQuiescence,
  become,
  eventually,
  Schema as S,
  vocabulary,
} from "../../models/language/protocol.ts";

const { model, observe } = vocabulary({
  parameters: S.Struct({}),
  roles: { node: { state: S.Struct({ isBack: S.Boolean }), durable: [] } },
});
const back = observe({ node: ({ isBack }) => isBack });
const RETURNS = { node: { Restart: () => become({ isBack: true }) } };
const RETIRES = { node: { Restart: () => null } };

const modelWith = (rules: typeof RETURNS | typeof RETIRES) =>
  model({
    name: "restarts",
    source: "a test",
    population: () => ({ node: 1 }),
    initial: { node: () => [become({ isBack: false })] },
    rules,
    properties: {
      "ends-up": atQuiescence(back, ({ node }) => node[0]!),
      recovers: eventually(back, ({ node }) => node[0]!),
      "stays-down": always(back, ({ node }) => !node[0]),
    },
    scenarios: { only: { parameters: {}, down: ["node"], faults: { restart: 1 } } },
    bugs: {
      returns: { in: "only", breaks: "stays-down", rules: RETURNS },
      "ends-down": { in: "only", breaks: "ends-up", rules: RETIRES },
      "never-recovers": { in: "only", breaks: "recovers", rules: RETIRES },
    },
  });

const running = (isBack: boolean): RunningNode => ({
  state: () => ({ isBack }),
  take: () => [],
  restarted: () => running(true),
});
const adapter = { roles: { node: () => running(false) } };

it.for([
  ["ends-up", RETIRES],
  ["recovers", RETIRES],
  ["stays-down", RETURNS],
] as const)("reproduces the model's own violation of %s", async ([property, rules]) => {
  const reproduction = await reproduce(modelWith(rules), adapter, { properties: [property] });
  expect(reproduction).toMatchObject({ verdict: "violated", departure: null });
});

it.for([
  ["returns", RETIRES],
  ["ends-down", RETURNS],
  ["never-recovers", RETURNS],
] as const)("has no verdict on the bug %s, which is in a restart's guard", async ([bug, rules]) => {
  expect(await reproduce(modelWith(rules), adapter, { bug })).toMatchObject({
    verdict: "unknown",
    reason: expect.stringMatching(/^the model decides whether \S+ restarts/),
    departure: { step: 1 },
  });
});
