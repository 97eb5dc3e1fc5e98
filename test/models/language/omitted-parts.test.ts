/** A model may leave out its source, and the parameters of its vocabulary and its scenarios. */
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import { edited } from "../../analyses/check/mistakes/designs.ts";
import { modelOf, runOn } from "../../analyses/check/mistakes/load.ts";

const BARE = `\
import { always, become, int, Schema as S, vocabulary } from "strategos/model";

const { model, observe } = vocabulary({
  roles: { lamp: { state: S.Struct({ isOn: S.Boolean }), requests: { Press: {} } } },
});
const lights = observe({ lamp: ({ isOn }) => isOn });
export default model({
  name: "lamps",
  population: () => ({ lamp: 2 }),
  initial: { lamp: () => [become({ isOn: false })] },
  rules: { lamp: { Press: ({ isOn }) => become({ isOn: !isOn }) } },
  properties: { "one-is-off": always(lights, ({ lamp }) => lamp.includes(false)) },
  scenarios: { any: {}, once: { limits: { Press: 1 }, symmetric: true } },
});
`;

describe("a model without parameters and source", () => {
  it("is checked like one whose parameters are empty", async () => {
    const spelledOut = edited(
      BARE,
      ["vocabulary({", "vocabulary({ parameters: S.Struct({}),"],
      ["any: {}, once: {", "any: { parameters: {} }, once: { parameters: {},"],
    );
    for (const source of [BARE, spelledOut]) {
      const model = await modelOf(source);
      expect(await check(model)).toMatchObject({ verdict: "violated", parameters: {} });
      expect(await check(model, { scenario: "once" })).toMatchObject({
        verdict: "holds-within-bounds",
        states: 2,
      });
    }
  });

  it("is listed without a line for its source, which is an empty text in JSON", async () => {
    expect((await runOn(BARE, "list")).out).toMatch(/^lamps\n\nroles\n/);
    expect(JSON.parse((await runOn(BARE, "list", "--json")).out).models).toMatchObject([
      { source: "", parameters: [], scenarios: [{ parameters: {} }, { parameters: {} }] },
    ]);
  });
});

it.each([
  ["a misspelt field", "parameter: S.Struct({ lamps: int(1, 3) })", 'did you mean "parameters"?'],
  ["a parameter without a value", "parameters: S.Struct({ most: int(1, 3) })", "most"],
])("%s is still refused", async (_, field, message) => {
  const source = edited(BARE, ["vocabulary({", `vocabulary({ ${field},`]);
  expect(await runOn(source, "check")).toMatchObject({
    status: 2,
    text: expect.stringContaining(message),
  });
});
