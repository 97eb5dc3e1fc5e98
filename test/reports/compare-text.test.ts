import { expect, it } from "vitest";
import { check } from "../../checks/analyses/check/check.ts";
import { evidenceOf } from "../../checks/reports/compare/compare-text.ts";
import type { ComparedProtocol } from "../../checks/results/compare-report.ts";
import oralMessages from "../../models/traitors/oral-messages.ts";

it.each([
  [1, "agreement is lost if 1 server lies:"],
  [2, "agreement is lost if 2 servers lie:"],
])("makes the verb agree with %i Byzantine servers", async (traitors, title) => {
  const { counterexample } = await check(oralMessages, { parameters: { nodes: 3, traitors: 1 } });
  const run = counterexample!;
  const protocol: ComparedProtocol = {
    model: "oral-messages",
    because: "",
    servers: [],
    run,
    messages: null,
    chain: null,
    next: null,
    remaining: [{ servers: [], decide: [] }],
    mayStop: null,
    withoutLeader: null,
    loss: null,
    disagreement: null,
    mayLie: traitors - 1,
    betrayal: { traitors, run },
  };
  expect(evidenceOf(protocol).flat().join("\n")).toContain(title);
});
