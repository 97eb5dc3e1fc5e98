/** The obligations of a scenario are the same for every method. */
import { expect, it } from "vitest";
import { check, scenes } from "../../../checks/index.ts";
import oral from "../../../models/traitors/oral-messages.ts";
import {
  always,
  become,
  type Model,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";

const FOUR = { parameters: { nodes: 4, traitors: 1 } };
const BLIND: Model = {
  ...oral,
  traitors: { commander: "traitors" },
  properties: {
    attacks: { kind: "always", observation: { commander: () => 0 }, holds: () => true },
  },
  scenarios: { four: FOUR },
  bugs: {},
};
const VACUOUS = {
  verdict: "vacuous",
  vacuity: ["attacks sees no node, since every commander is a traitor"],
};

it.each(["search", "composition", "abstraction"] as const)(
  "a property that sees no node is vacuous by %s",
  async (method) => {
    expect(await check(BLIND, { method })).toMatchObject({ ...VACUOUS, method });
  },
);

it("a property that sees no node is vacuous in scenes", async () => {
  expect(await scenes(BLIND)).toMatchObject(VACUOUS);
});

it("composition assumes the recursion of any rules but the catalogue's, and not for a replayed violation", async () => {
  const assumed = [{ kind: "recursion", about: [] }];
  const method = "composition";
  const copy = { ...oral, recursion: { ...oral.recursion!, relays: () => 1 } };
  expect(await check(copy, { ...FOUR, method })).toMatchObject({
    verdict: "holds-within-bounds",
    assumed,
  });
  expect((await check(oral, { ...FOUR, method })).assumed).toBeUndefined();

  const three = await check(copy, { parameters: { nodes: 3, traitors: 1 }, method });
  expect(three).toMatchObject({ verdict: "violated", assumed });
  expect(three.assumptions).toBeUndefined();
});

it("a budget is not unused because partial-order reduction has discarded its only message", async () => {
  const { model, observe, to } = vocabulary({
    parameters: S.Struct({}),
    roles: {
      node: {
        state: S.Struct({ hasSent: S.Boolean }),
        requests: { Send: {} },
        receives: { Ping: {} },
      },
    },
  });
  const pings = model({
    name: "pings",
    source: "a test",
    population: () => ({ node: 2 }),
    initial: { node: () => [become({ hasSent: false })] },
    rules: {
      node: {
        Send: ({ hasSent }, _, { nodes }) =>
          hasSent ? null : become({ hasSent: true }, to(nodes.node, "Ping")),
        Ping: (node) => become(node),
      },
    },
    properties: { any: always(observe({ node: ({ hasSent }) => hasSent }), () => true) },
    scenarios: { drops: { parameters: {}, faults: { drop: 1 } } },
  });
  expect(await check(pings, { reduce: true })).toMatchObject({
    verdict: "holds-within-bounds",
    fallbacks: [{ reduction: "reduce", reason: expect.stringContaining("is never used") }],
  });
});

it("a check of witnesses is not vacuous because a lost message fills the caps", async () => {
  const { model, observe, to } = vocabulary({
    parameters: S.Struct({}),
    roles: {
      node: {
        state: S.Struct({ hasSent: S.Boolean }),
        requests: { Send: {} },
        receives: { Ping: {}, Pong: {} },
      },
    },
  });
  const full = model({
    name: "full",
    source: "a test",
    population: () => ({ node: 1 }),
    initial: { node: ({ self }) => [become({ hasSent: false }, to(self, "Ping"))] },
    rules: {
      node: {
        Send: ({ hasSent }, _, { self }) =>
          hasSent ? null : become({ hasSent: true }, to(self, "Pong")),
        Ping: () => null,
        Pong: () => null,
      },
    },
    properties: {
      starts: sometimes(observe({ node: ({ hasSent }) => hasSent }), ({ node }) => !node[0]),
    },
    scenarios: { capped: { parameters: {}, lossy: true, caps: { inFlight: 1 } } },
  });
  expect(await check(full)).toMatchObject({
    verdict: "holds-within-bounds",
    fallbacks: [{ reduction: "lossy" }],
  });
});
