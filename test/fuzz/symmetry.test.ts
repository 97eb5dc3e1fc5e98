import { describe, expect, it } from "vitest";
import { check } from "../../checks/analyses/check/check.ts";
import type { CheckReport } from "../../checks/index.ts";
import type { Model } from "../../models/language/protocol.ts";
import { prngOf } from "./prng.ts";
import { modelOf } from "./interpret.ts";
import { randomRecipe, randomByzantineRecipe } from "./models.ts";
import { SCENARIO } from "./names.ts";
import { runs } from "../support/tiers.ts";

const KINDS = [
  ["", randomRecipe],
  [" with traitors", randomByzantineRecipe],
] as const;
const RUNS = runs({ usual: 12, nightly: 200 });
/** Up to this many states, the engine verifies the symmetry of a model exhaustively. */
const MOST = 500;

const summaryOf = ({
  verdict,
  vacuity,
  problem,
  property,
  counterexample,
  ...rest
}: CheckReport) => ({
  verdict,
  vacuity,
  problem,
  property,
  counterexample,
  depth: rest.depth,
  properties: rest.properties.map(({ name, status, depth }) => [name, status, depth]),
  fired: rest.rules.map(({ rule, fired }) => [rule, fired]),
});

const symmetric = (model: Model): Model => {
  const scenario = { ...model.scenarios[SCENARIO]!, symmetric: true as const };
  return { ...model, scenarios: { [SCENARIO]: scenario } };
};

/** Checks a model with symmetry reduction; null if the model has no symmetry. */
const checkSymmetric = async (model: Model, options: object): Promise<CheckReport | null> => {
  try {
    return await check(symmetric(model), options);
  } catch (error) {
    if (/symmetric: /.test(String(error))) return null;
    throw error;
  }
};

describe("symmetry reduction", () => {
  it.each(KINDS)(
    `gives the results of the unreduced search for ${RUNS} random models%s`,
    async (_, draw) => {
      let [compared, smaller] = [0, 0];
      for (let run = 1; compared < RUNS; run++) {
        const recipe = draw(prngOf(17, run));
        const model = modelOf(recipe);
        const options = recipe.continues ? { goOn: true } : {};
        const plain = await check(model, { ...options, maxStates: MOST });
        if (plain.stopped !== null || plain.verdict === "invalid-model") continue;
        const report = await checkSymmetric(model, options);
        if (report === null) continue;
        expect({ run, ...summaryOf(report) }).toEqual({ run, ...summaryOf(plain) });
        expect(report.states).toBeLessThanOrEqual(plain.states);
        if (report.states < plain.states) smaller++;
        compared++;
      }
      expect(smaller).toBeGreaterThan(RUNS / 10);
    },
  );
});
