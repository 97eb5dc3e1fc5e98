/** Composition passes hand-written rules only as a sample, and finds the run that a slip allows. */
import { expect, it } from "vitest";
import { check, replay } from "../../../checks/index.ts";
import {
  alwaysStep,
  eventually,
  leadsTo,
  type Model,
  type Property,
} from "../../../models/language/protocol.ts";
import catalogue from "../../../models/traitors/oral-messages.ts";
import type { Any } from "../../laws/table-models.ts";
import { generalsOfText, generalsWithSlip, RULES, SEVEN } from "./written-generals.ts";

const DECISION = "decision: obtain(node.heard, peers, m, [])";
const FLAT = generalsWithSlip(
  DECISION,
  "decision: majority([...node.heard].map(({ order }) => order))",
);
const FOUR = { parameters: { nodes: 4, traitors: 1 }, method: "composition" } as const;

it.each([
  ["takes one majority of all reports", FLAT, SEVEN],
  [
    "looks a report up under its reversed path",
    generalsWithSlip("[...path, id]", "[id, ...path]"),
    SEVEN,
  ],
  [
    "retreats at once if the commander is silent",
    generalsWithSlip(
      DECISION,
      `decision: heardAt(node.heard, []) ? obtain(node.heard, peers, m, []) : "retreat"`,
    ),
    FOUR,
  ],
  ["believes any sender", generalsWithSlip(`from !== (path.at(-1) ?? "commander")`, "false"), FOUR],
  [
    "takes a late order",
    generalsWithSlip("round !== path.length + 1", "round <= path.length"),
    FOUR,
  ],
])("a lieutenant that %s is refuted", async (_, model, options) => {
  const report = await check(model, options);
  expect(report).toMatchObject({ verdict: "violated", method: "simulation" });
  expect(replay(model, JSON.parse(JSON.stringify(report))).outcome).toBe("violates");
});

it("a violation of the recursion that the rules do not have in the same run is no error", async () => {
  const report = await check(FLAT, {
    parameters: { nodes: 5, traitors: 2 },
    method: "composition",
  });
  expect(report.verdict).toBe("violated");
});

it("correct rules pass under the assumption of their recursion, also if they relay silence", async () => {
  const silent = generalsWithSlip(
    "paths.map(",
    "paths.filter((path) => heardAt(node.heard, path)).map(",
  );
  for (const model of [generalsOfText(RULES), silent])
    expect(await check(model, FOUR)).toMatchObject({
      verdict: "holds-within-bounds",
      assumed: [{ kind: "recursion" }],
    });
});

it("rules that differ from their recursion get no pass, even if no run shows harm", async () => {
  // Among four generals, a lieutenant that is told nothing loses no vote that matters to `ic2`.
  const model = generalsWithSlip(
    DECISION,
    `decision: heardAt(node.heard, []) ? obtain(node.heard, peers, m, []) : "retreat"`,
  );
  const { verdict, properties } = await check(model, { ...FOUR, properties: ["ic2"] });
  expect(verdict).toBe("budget-exceeded");
  expect(properties[0]!.reason).toContain("does not decide as recursion.vote does");
});

it("composition decides that all lieutenants eventually decide, and refutes that all attack", async () => {
  const { observation } = catalogue.properties["ic1"]!;
  const ending = (goal: (decision: unknown) => boolean): Model => ({
    ...catalogue,
    bugs: {},
    scenarios: { seven: SEVEN },
    properties: { ends: eventually(observation, (seen: Any) => seen.lieutenant.every(goal)) },
  });
  expect(await check(ending((decision) => decision !== null))).toMatchObject({
    method: "composition",
    verdict: "holds-within-bounds",
  });
  expect((await check(ending((decision) => decision === "attack"))).verdict).toBe("violated");
});

it("a slip in the catalogue's own table of rules, as through a shallow copy, is refuted", async () => {
  const rules: Any = catalogue.rules;
  const original = rules.lieutenant;
  rules.lieutenant = FLAT.rules["lieutenant"];
  try {
    expect((await check(catalogue, SEVEN)).verdict).toBe("violated");
  } finally {
    rules.lieutenant = original;
  }
});

it("properties that composition cannot decide pass as a sample, or are refuted", async () => {
  const { observation } = catalogue.properties["ic1"]!;
  const checkWith = (claim: Property) =>
    check({ ...catalogue, properties: { ...catalogue.properties, claim } }, FOUR);
  const hasDecided = (seen: Any) => seen.lieutenant.some(Boolean);

  for (const claim of [
    eventually(observation, (seen) => !hasDecided(seen)),
    alwaysStep(observation, (_, after) => hasDecided(after)),
    leadsTo(observation, (seen) => !hasDecided(seen), hasDecided),
  ])
    expect(await checkWith(claim)).toMatchObject({
      verdict: "holds-within-bounds",
      assumed: [{ kind: "sampled-runs", about: ["claim"] }],
    });
  expect((await checkWith(alwaysStep(observation, hasDecided))).property).toBe("claim");
  expect((await checkWith(leadsTo(observation, () => false, hasDecided))).verdict).toBe(
    "budget-exceeded",
  );
});

it("a leadsTo that only a rare strategy violates is refuted by the recursion's worst strategy", async () => {
  const { observation } = catalogue.properties["ic1"]!;
  const agree = leadsTo(
    observation,
    () => true,
    ({ lieutenant }: Any) => lieutenant.every((order: Any) => order && order === lieutenant[0]),
  );
  const options = { ...FOUR, parameters: { nodes: 6, traitors: 2 }, properties: ["agree"] };

  expect(
    await check({ ...catalogue, properties: { ...catalogue.properties, agree } }, options),
  ).toMatchObject({
    verdict: "violated",
    method: "composition",
  });
});
