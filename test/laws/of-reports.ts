/** Metamorphic laws of what follows a violation: its exported test, and the other properties. */
import { strict as assert } from "node:assert";
import { PropertyViolated } from "../../checks/assertions/runs/errors.ts";
import { check } from "../../checks/analyses/check/check.ts";
import type { CheckOptions, CheckReport } from "../../checks/index.ts";
import type { Model } from "../../models/language/protocol.ts";
import { exportedTest, runExported } from "../assertions/runs/exported.ts";
import type { Prng } from "../fuzz/prng.ts";
import { law } from "./law.ts";
import { MAX_STATES } from "./outcome.ts";
import { randomStoreSpec, storeModelOf } from "./store-models.ts";
import { modelOf, randomSpec } from "./table-models.ts";

const draw = (prng: Prng) => (prng.chance(0.5) ? randomStoreSpec(prng) : randomSpec(prng));

const drawnModel = (spec: ReturnType<typeof draw>): Model =>
  "reactions" in spec ? storeModelOf(spec) : modelOf(spec);

const checked = (model: Model, options: CheckOptions): Promise<CheckReport> =>
  check(model, { maxStates: MAX_STATES, ...options });

const checkEachAlone = async (model: Model): Promise<readonly CheckReport[]> => {
  const reports: CheckReport[] = [];
  for (const name of Object.keys(model.properties))
    reports.push(await checked(model, { properties: [name] }));
  return reports;
};

const versionsOf = ({ normalisedVersions }: CheckReport): string =>
  normalisedVersions ? "normalised" : "plain";

const exportedTests = law({
  name: "exported-tests",
  statement: "every exported test reproduces its violation",
  draw,
  test: async (spec) => {
    const model = drawnModel(spec);
    const violated = (await checkEachAlone(model)).filter(({ verdict }) => verdict === "violated");
    if (violated.length === 0) return null;

    return violated.map((report) => {
      assert.throws(
        () => runExported(exportedTest(model, report), model),
        (error) => error instanceof PropertyViolated && error.property === report.property,
      );
      return `${versionsOf(report)} ${report.counterexample!.loop === undefined ? "path" : "lasso"}`;
    });
  },
  covers: ["normalised lasso", "plain lasso", "plain path"],
  quickModels: 48,
  cost: 20,
});

const continued = law({
  name: "continue",
  statement: "--continue agrees with checking each property alone",
  draw,
  test: async (spec) => {
    const model = drawnModel(spec);
    const alone = await checkEachAlone(model);
    if (alone.some(({ stopped, problem }) => stopped !== null || problem !== null)) return null;

    const together = await checked(model, { goOn: true });
    // A property that holds alone shows that the whole state space fits within the limit.
    const fits = alone.some(({ verdict }) => verdict === "holds-within-bounds");
    if (!fits && (together.stopped !== null || together.problem !== null)) return null;

    for (const { name, status } of alone.flatMap(({ properties }) => properties))
      if (status !== "unknown")
        assert.equal(
          together.properties.find((other) => other.name === name)?.status,
          status,
          name,
        );
    return [`${versionsOf(together)} ${together.verdict}`];
  },
  covers: ["normalised violated", "plain violated"],
  quickModels: 48,
  cost: 20,
});

export const OF_REPORTS = [exportedTests, continued];
