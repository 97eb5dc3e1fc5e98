/** Checks on random models with all fault kinds that counterexamples have minimal cost. */
import { expect, it } from "vitest";
import { check, type CheckReport } from "../../../checks/index.ts";
import { follow } from "../../../checks/analyses/simulate/follow.ts";
import { prngOf } from "../../fuzz/prng.ts";
import { modelOf } from "../../fuzz/interpret.ts";
import { randomRecipe } from "../../fuzz/models.ts";
import { runs } from "../../support/tiers.ts";
import { bruteForce, costOf } from "./brute-force.ts";

/** Bounds on states and trace length, beyond which brute force takes too long. */
const MAX_WORLDS = 1_500;
const MAX_STEPS = 5;

interface Tried {
  readonly run: number;
  readonly report: CheckReport;
  readonly differences: readonly string[];
}

/**
 * Compares one random model with brute force; null if it has no short violation or is too large.
 */
const tried = async (run: number): Promise<Tried | null> => {
  const { checked, continues, ...recipe } = randomRecipe(prngOf(11, run));
  const model = modelOf({ checked, continues, ...recipe });
  const properties = checked === null ? {} : { properties: checked };
  const goOn = continues ? { goOn: true } : {};
  const report = await check(model, { maxStates: 1_000, ...properties, ...goOn });
  const { property, counterexample } = report;
  if (property === null || counterexample === null) return null;
  const { length, path } = counterexample;
  // A counterexample without a replayable path was found without the message-loss reduction, and so
  // has explicit drop actions.
  if (path === null || length === 0 || length > MAX_STEPS) return null;
  const query = {
    property,
    length,
    maxStates: MAX_WORLDS,
    ...(checked === null ? {} : { checked }),
  };
  const minimum = bruteForce(model, query);
  if (minimum === null) return null;
  const { trace } = follow(model, path, properties);
  const isSame = JSON.stringify(trace.steps) === JSON.stringify(counterexample.steps);
  const [shown, best] = [costOf(counterexample).join(), minimum.best?.join()];
  const differences = [
    ...(shown === best ? [] : [`run ${run}: ${property} for ${shown}, at best for ${best}`]),
    ...(isSame ? [] : [`run ${run}: path ${path} leads elsewhere`]),
  ];
  return { run, report, differences };
};

const MODELS = runs({ usual: 25, nightly: 200 });

it("counterexamples of random models have the minimal cost for their length", async () => {
  const all: Tried[] = [];
  for (let run = 1; all.length < MODELS; run++) {
    const one = await tried(run);
    if (one !== null) all.push(one);
  }
  expect(all.flatMap(({ differences }) => differences)).toEqual([]);
  const lengths = all.map(({ report }) => report.counterexample!.length);
  expect(Math.max(...lengths)).toBeGreaterThan(2);
});
