/** That the cases which only a whole benchmark measures would run, as those of `--smoke` do. */
import { expect, it } from "vitest";
import type { Case } from "../../bench/case.ts";
import { CASES } from "../../bench/cases.ts";
import { MODELS } from "../../bench/models.ts";

it("names a scenario of its model in every case", () => {
  expect(CASES.filter(({ model, scenario }) => !MODELS[model]?.scenarios[scenario])).toEqual([]);
});

it("has a tiny case for every explorer and model, except for SPIN", () => {
  const pairs = (cases: readonly Case[]) =>
    new Set(cases.map((of) => `${of.explorer} ${of.model}`));
  expect(pairs(CASES.filter(({ when }) => when === "smoke"))).toEqual(
    pairs(CASES.filter(({ explorer }) => explorer !== "spin")),
  );
});
