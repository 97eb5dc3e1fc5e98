import { existsSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { strategosHere as strategos, temporaryFolder, write } from "./strategos.ts";

const folder = temporaryFolder();
const file = join(folder, "graph.dot");
const invalid = write(
  folder,
  "invalid.ts",
  'import { Schema as S } from "@effect/schema";',
  'import { always, become, vocabulary } from "strategos/model";',
  "const { model, observe, rules } = vocabulary({",
  "  parameters: S.Struct({}),",
  '  roles: { node: { state: S.Struct({ at: S.Literal("start") }) } },',
  "});",
  "export default model({",
  '  name: "invalid",',
  "  population: () => ({ node: 1 }),",
  '  initial: { node: () => [become({ at: "elsewhere" })] },',
  "  rules: { node: rules.node({}) },",
  "  properties: { fine: always(observe({ node: ({ at }) => at }), () => true) },",
  "  scenarios: { only: { parameters: {} } },",
  "});",
);

describe("check --dump", () => {
  it("may name a file in the folder that --out creates", async () => {
    const out = join(folder, "new");
    const words = ["two-phase-commit", "--bug", "decides-on-first-vote"];
    const { status } = await strategos([
      "check",
      ...words,
      "--out",
      out,
      "--dump",
      join(out, "graph.dot"),
    ]);
    expect([status, existsSync(join(out, "graph.dot"))]).toEqual([0, true]);
  });
});

describe("check --dump without a state graph", () => {
  it.each([
    [["oral-messages", "--method", "composition"], "composition builds none; use --method search"],
    [["oral-messages", "--nodes", "3", "--traitors", "2"], "no state was explored"],
    [[invalid], "the model is invalid"],
  ])("says why there is none: %j", async (words, why) => {
    const { status, err } = await strategos(["check", ...words, "--dump", file]);
    expect(err).toContain(`strategos: --dump: no state graph: ${why}\n`);
    expect([status, existsSync(file)]).toEqual([2, false]);
  });

  it("still prints the error of an invalid model on standard error", async () => {
    const { err } = await strategos(["check", invalid, "--json", "--dump", file]);
    expect(err).toMatch(/^strategos: invalid, only: .*elsewhere/);
  });
});
