import { expect, it } from "vitest";
import { check } from "../../checks/index.ts";
import { always, become, Schema as S, vocabulary, within } from "../../models/language/protocol.ts";

it("the `initially` constraint can observe whether a node's inbox is empty", async () => {
  const { model, observe, rules, to } = vocabulary({
    parameters: S.Struct({}),
    roles: { one: { state: S.Struct({}), receives: { Hello: {} } } },
  });
  const waits = observe({ one: (_, { inboxEmpty }) => !inboxEmpty });
  const greeting = model({
    name: "greeting",
    source: "none",
    population: () => ({ one: 2 }),
    initial: { one: ({ peers }) => [become({}), become({}, to(peers, "Hello"))] },
    initially: within(waits, ({ one }) => !one.includes(true)),
    rules: { one: rules.one({ Hello: (node) => become(node) }) },
    properties: { "nobody-waits": always(waits, ({ one }) => !one.includes(true)) },
    scenarios: { only: { parameters: {} } },
  });
  expect(await check(greeting)).toMatchObject({ verdict: "holds-within-bounds", states: 1 });
});
