import { describe, expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import {
  always,
  become,
  consistent,
  facts,
  NodeId,
  Schema as S,
  vocabulary,
} from "../../../models/language/protocol.ts";

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    node: {
      state: S.Struct({ suspects: S.Boolean }),
      durable: [],
      timers: { Gone: { peer: NodeId } },
    },
  },
  history: S.Struct({ hasRestarted: S.Boolean }),
});

const faults = { crash: 1, restart: 1 };
const watchers = model({
  name: "watchers",
  source: "a test",
  population: () => ({ node: 2 }),
  initial: { node: () => [become({ suspects: false })] },
  rules: {
    node: rules.node({
      Gone: ({ suspects }, { peer }, { self }) =>
        suspects || peer === self ? null : become({ suspects: true }),
      Restart: (node) => become(node),
    }),
  },
  history: {
    initial: { hasRestarted: false },
    record: { node: { Restart: () => ({ hasRestarted: true }) } },
  },
  properties: {
    any: always(observe({ node: ({ suspects }) => suspects }), () => true),
    recorded: always(observe({ history: ({ hasRestarted }) => hasRestarted }), () => true),
  },
  scenarios: {
    perfect: { parameters: {}, faults, perfect: ["Gone"] },
    unreliable: { parameters: {}, faults },
  },
  bugs: {},
});

describe("a history that records restarts in place of crashes", () => {
  it("is an assumption of a pass only if a step needs a node to be down", async () => {
    expect(await check(watchers, { scenario: "perfect" })).toMatchObject({
      verdict: "holds-within-bounds",
      assumptions: ["the history may record a crash as late as the restart"],
    });
    const plain = await check(watchers, { scenario: "unreliable" });
    expect([plain.verdict, plain.assumptions]).toEqual(["holds-within-bounds", undefined]);
  });

  it("is an assumption of a pass by lemmas too", async () => {
    expect(await check(watchers, { scenario: "perfect", method: "lemmas" })).toMatchObject({
      verdict: "holds-within-bounds",
      assumptions: ["the history may record a crash as late as the restart"],
    });
  });

  it("is an assumption even if the role also has facts", async () => {
    const fits = consistent(facts(S.Boolean, observe({ node: () => [] })), { unique: true });
    const model = { ...watchers, properties: { ...watchers.properties, fits } };
    expect((await check(model, { scenario: "perfect" })).assumptions).toEqual([
      "the history may record a crash as late as the restart",
    ]);
  });

  it("is no assumption of a property that does not read the history", async () => {
    const report = await check(watchers, { scenario: "perfect", properties: ["any"] });
    expect([report.verdict, report.assumptions]).toEqual(["holds-within-bounds", undefined]);
  });
});
