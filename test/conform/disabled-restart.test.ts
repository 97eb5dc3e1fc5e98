/** Tests `reproduce` on a node whose `Restart` rule is disabled, which an adapter cannot express. */
import { expect, it } from "vitest";
import { check, reproduce } from "../../checks/index.ts";
import type { RunningNode } from "../../impl/adapter.ts";
import {
  always,
  atQuiescence,
  become,
  Schema as S,
  vocabulary,
} from "../../models/language/protocol.ts";

const { model, observe } = vocabulary({
  parameters: S.Struct({}),
  roles: { node: { state: S.Struct({}), durable: [] } },
});
const running = observe({ node: (_, { up }) => up });

const retired = model({
  name: "retired",
  source: "a test",
  population: () => ({ node: 1 }),
  initial: { node: () => [become({})] },
  rules: { node: { Restart: () => null } },
  properties: {
    recovers: atQuiescence(running, ({ node }) => node[0]!),
    "stays-down": always(running, ({ node }) => !node[0]),
  },
  scenarios: { only: { parameters: {}, down: ["node"], faults: { restart: 1 } } },
  bugs: {
    returns: { in: "only", breaks: "stays-down", rules: { node: { Restart: () => become({}) } } },
  },
});

const start = (): RunningNode => ({ state: () => ({}), take: () => [], restarted: start });

it.for([
  ["a run that ends because the node may not restart", { properties: ["recovers"] }],
  ["a restart that only a bug enables", { bug: "returns" }],
] as const)("reproduces %s", async ([, options]) => {
  const reproduction = await reproduce(retired, { roles: { node: start } }, options);
  expect(reproduction).toMatchObject({ verdict: "violated", departure: null });
});

it("plays a restart that only a bug enables before it judges the end of the run", async () => {
  const report = await check(retired, { bug: "returns" });
  const trace = { ...report, property: "recovers" };
  const reproduction = await reproduce(retired, { roles: { node: start } }, { trace });
  expect(reproduction).toMatchObject({ verdict: "unknown", trace: { length: 1 } });
});
