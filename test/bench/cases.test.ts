/** Validates the benchmark cases that `--smoke` does not run. */
import { expect, it } from "vitest";
import type { Case } from "../../bench/case.ts";
import { CASES } from "../../bench/cases.ts";
import { MODELS } from "../../bench/models.ts";

it("every benchmark case names an existing scenario of its model", () => {
  expect(CASES.filter(({ model, scenario }) => !MODELS[model]?.scenarios[scenario])).toEqual([]);
});

it("every pair of explorer and model has a smoke case, except for SPIN", () => {
  const pairs = (cases: readonly Case[]) =>
    new Set(cases.map((of) => `${of.explorer} ${of.model}`));
  expect(pairs(CASES.filter(({ when }) => when === "smoke"))).toEqual(
    pairs(CASES.filter(({ explorer }) => explorer !== "spin")),
  );
});
