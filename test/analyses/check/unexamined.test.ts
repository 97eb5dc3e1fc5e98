/** A pass has the warnings and notes of the plain search, or says which it may lack. */
import { expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import { unexaminedNotes } from "../../../checks/reports/check/unexamined-text.ts";
import { become, type Model } from "../../../models/language/protocol.ts";
import oral from "../../../models/traitors/oral-messages.ts";
import collector from "../../laws/methods/collector.ts";

const SEVEN = { parameters: { nodes: 7, traitors: 2 }, method: "composition" } as const;

it("composition says that it may miss unused parts, and calls no rule unfired", async () => {
  // There are too many coalitions of traitors to list.
  const parameters = { nodes: 25, traitors: 8 };
  const report = await check(oral, { parameters, probeProperties: true });

  expect(report).toMatchObject({ verdict: "holds-within-bounds", rules: [], warnings: [] });
  expect(report.unexercised).toBeUndefined();
  expect(report.unexamined).toContain("always-true");
  expect(unexaminedNotes(report)).toEqual([
    "with composition, unused parts of the model may go unnoticed",
  ]);
});

it.each([
  [true, { kind: "always-true", name: "weak" }],
  [false, { kind: "constant-observation", name: "weak", of: "lieutenant" }],
])("composition notes a weak property (probed: %s)", async (probeProperties, note) => {
  const weak = { kind: "always", observation: { lieutenant: () => 0 }, holds: () => true } as const;
  const model: Model = { ...oral, properties: { ...oral.properties, weak } };

  expect((await check(model, { ...SEVEN, probeProperties })).unexercised).toEqual([note]);
});

it.each(["commander", "lieutenant"])(
  "composition warns of a forgotten return in a %s",
  async (role) => {
    const { rules }: Model = oral;
    const written = rules[role]!["Round"]!;
    const Round: typeof written = (state, event, context) => {
      const outcome = written(state, event, context);
      if (outcome === null) become(state);
      return outcome;
    };
    const model: Model = { ...oral, rules: { ...rules, [role]: { ...rules[role], Round } } };

    expect((await check(model, SEVEN)).warnings).toEqual([
      expect.stringContaining(`${role}.Round calls become(...) here but never returns`),
    ]);
  },
);

it.each(["reduce", "countsVotes"])(
  "a pass with %s says that it may miss unused parts",
  async (name) => {
    const scenarios = { three: { parameters: { nodes: 3 }, [name]: true } };

    expect(unexaminedNotes(await check({ ...collector, scenarios }))).toEqual([
      `with ${name}, unused parts of the model may go unnoticed`,
    ]);
  },
);

it("the plain search leaves nothing unexamined", async () => {
  const report = await check(collector);

  expect(report.verdict).toBe("holds-within-bounds");
  expect(report.unexamined).toBeUndefined();
});
