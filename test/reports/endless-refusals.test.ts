import { expect, it } from "vitest";
import { fixtureFolder, strategosHere, write } from "../cli/strategos.ts";

const MODEL = `
import { become, eventually, oneOf, Schema as S, vocabulary, within } from "strategos/model";
const { model, observe, rules } = vocabulary({
  parameters: S.Struct({}),
  roles: { shop: { state: S.Struct({ tries: S.Int, paid: S.Boolean }), timers: { Charge: {} } } },
});
const seen = observe({ shop: (node) => node });
const Charge = ({ tries, paid }) =>
  paid ? null : oneOf({ ok: become({ tries, paid: true }), no: become({ tries: tries + 1, paid }) });
export default model({
  name: "shop",
  source: "a test",
  population: () => ({ shop: 1 }),
  initial: { shop: () => [become({ tries: 0, paid: false })] },
  rules: { shop: rules.shop({ Charge }) },
  properties: { paid: eventually(seen, ({ shop }) => shop[0].paid) },
  scenarios: { one: { parameters: {}, within: within(seen, ({ shop }) => shop[0].tries < 3) } },
});`;

it("a bound on counted refusals leaves liveness undecided, and the report says what helps", async () => {
  const { out } = await strategosHere(["check", write(fixtureFolder(), "shop.mjs", MODEL)]);
  expect(out.replace(/\s+/g, " ")).toMatch(/give up after some tries.*stronglyFair.*vacuous/);
});
