/** Validates the benchmark cases that `--smoke` does not run. */
import { expect, it } from "vitest";
import type { Case } from "../../bench/case.ts";
import { CASES } from "../../bench/cases.ts";
import { MODELS } from "../../bench/models.ts";

it("every benchmark case names an existing scenario of its model", () => {
  expect(CASES.filter(({ model, scenario }) => !MODELS[model].scenarios[scenario])).toEqual([]);
});

it("no two benchmark cases have the same name", () => {
  expect(new Set(CASES.map(({ name }) => name)).size).toBe(CASES.length);
});

it("every explorer has a smoke case, except for SPIN", () => {
  const explorers = (cases: readonly Case[]) => new Set(cases.map(({ explorer }) => explorer));
  expect(explorers(CASES.filter(({ when }) => when === "smoke"))).toEqual(
    explorers(CASES.filter(({ explorer }) => explorer !== "spin")),
  );
});
