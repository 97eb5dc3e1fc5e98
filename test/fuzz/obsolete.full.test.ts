import { describe, expect, it } from "vitest";
import { check } from "../../checks/analyses/check/check.ts";
import type { CheckReport } from "../../checks/index.ts";
import { prngOf } from "./prng.ts";
import { modelOf } from "./interpret.ts";
import { randomRecipe, randomByzantineRecipe } from "./models.ts";
import { withObsolete } from "./obsolete.ts";
import type { Recipe } from "./recipe.ts";
import { runs } from "../support/tiers.ts";

const KINDS = [
  ["", randomRecipe],
  [" with traitors", randomByzantineRecipe],
] as const;
const RUNS = runs({ usual: 12, nightly: 200 });

/** Whether a model can observe messages in flight, including obsolete ones. */
const countsMessages = (recipe: Recipe): boolean =>
  Object.keys(recipe.caps).length + recipe.perfect.length > 0 ||
  JSON.stringify(recipe).includes('"inboxEmpty"');

/**
 * A message removed as obsolete cannot be dropped or duplicated, so these fault budgets may stay
 * unused.
 */
const FAULTS = /drop|duplicate/;

const summaryOf = (report: CheckReport) => {
  const { verdict, vacuity, problem, property, counterexample, properties } = report;
  const reasons = vacuity.filter((reason) => !FAULTS.test(reason));
  return {
    verdict: verdict === "vacuous" && reasons.length === 0 ? "holds-within-bounds" : verdict,
    reasons,
    problem,
    property,
    length: counterexample?.length,
    properties: properties.map(({ name, status, depth }) => [name, status, depth]),
  };
};

describe("pruning obsolete messages", () => {
  it.each(KINDS)(
    `changes no verdict, length or status of ${RUNS} random models%s`,
    async (_, draw) => {
      let [compared, smaller] = [0, 0];
      for (let run = 1; compared < RUNS; run++) {
        const recipe = draw(prngOf(11, run));
        if (countsMessages(recipe)) continue;
        const model = modelOf(recipe);
        const lean = withObsolete(model, 500);
        if (lean === null) continue;
        const options = recipe.continues ? { goOn: true } : {};
        const [whole, other] = [await check(model, options), await check(lean, options)];
        // The engine rejects an `obsolete` predicate if a message that it marks could affect any
        // step, even one disabled by a budget, limit or partition. This test's predicate ignores
        // disabled steps, which are common with traitors or initial partitions.
        const isRefuted = other.problem?.rule?.startsWith("obsolete.") === true;
        if ((recipe.traitors > 0 || recipe.apart.length > 0) && isRefuted) continue;
        expect({ run, ...summaryOf(other) }).toEqual({ run, ...summaryOf(whole) });
        expect(other.states).toBeLessThanOrEqual(whole.states);
        if (other.states < whole.states) smaller++;
        compared++;
      }
      expect(smaller).toBeGreaterThan(RUNS / 10);
    },
  );
});
