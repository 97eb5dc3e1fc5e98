/** Stops checks at random points, resumes them, and compares their whole reports. */
import { describe, expect, it } from "vitest";
import { checksOfModel } from "../../../checks/analyses/suite/model-checks.ts";
import { check } from "../../../checks/index.ts";
import { catalogue } from "../../../models/index.ts";
import { prngOf } from "../../fuzz/prng.ts";
import twoPhase from "../../reference/two-phase.ts";
import { tunedOptions } from "../../support/threads.ts";
import { IS_NIGHTLY, runs } from "../../support/tiers.ts";
import { GENERATORS } from "./generators.ts";
import { expectSameWhenResumed, withScenario } from "./resumed.ts";

describe("a resumed check has the report of an uninterrupted one", () => {
  it.each(Object.entries(GENERATORS))("on random models with %s", async (name, draw) => {
    const wanted = runs({ usual: 5, nightly: 300 });
    // The symmetric models before this one include a slow one with 69 nodes.
    const first = runs({ usual: name === "symmetry" ? 35 : 1, nightly: 1 });
    let resumes = 0;
    for (let run = first; resumes < wanted && run <= 50 * wanted; run++) {
      const prng = prngOf(5, run);
      const [model, options] = [draw(prng), { maxStates: 400, goOn: prng.chance(0.5), samples: 1 }];
      const found = await expectSameWhenResumed(model, options, prng).catch((error: unknown) => {
        if (/symmetric: /.test(String(error))) return { resumes: 0 };
        throw new Error(`in run ${run}`, { cause: error });
      });
      resumes += found.resumes;
    }
    expect(resumes).toBeGreaterThanOrEqual(wanted);
  });

  it("if traitors induce timeouts, which are counted as timers", async () => {
    const prng = prngOf(5, 334);
    const model = GENERATORS.traitors!(prng);
    const options = { maxStates: 400, goOn: prng.chance(0.5), samples: 1 };
    const { whole } = await expectSameWhenResumed(model, options, prng);
    expect(whole.coverage?.actions.map(({ action }) => action)).toContain("timer");
  });

  const models = catalogue.filter((_, at) => IS_NIGHTLY || at % 6 === 0);
  const checks = models.flatMap((model) => {
    const some = checksOfModel(model)
      .flatMap(({ name, options, isNightly }) =>
        isNightly || model.scenarios[name.scenario]?.method ? [] : [options],
      )
      .filter(({ scenario = "" }) => {
        const expected: { verdict?: string; states?: number } =
          model.scenarios[scenario]?.expect ?? {};
        return IS_NIGHTLY || (expected.states ?? Infinity) <= 500;
      });
    return some
      .slice(0, runs({ usual: 1, nightly: Infinity }))
      .map((options) => ({ model, options }));
  });

  it.each(checks)("on $model.name $options", async ({ model, options }) => {
    await expectSameWhenResumed(model, { ...options, samples: 1 }, prngOf(1, model.name.length));
  });

  it("if its symmetry group is so large that the work on orbits is limited", async () => {
    const model = withScenario(twoPhase, { symmetric: true });
    // With 12, the orbits take more than half of the limit, so none may be charged twice.
    const parameters = { rms: runs({ usual: 7, nightly: 12 }) };
    const { whole } = await expectSameWhenResumed(model, { parameters }, prngOf(1, 1));
    expect(whole.assumptions).toBeUndefined();
  });

  it("if it continues a trace", async () => {
    const { counterexample } = await check(twoPhase, { seek: "commits" });
    const steps = counterexample!.steps.slice(0, 2);
    const from = { counterexample: { ...counterexample!, steps } };
    const { resumes } = await expectSameWhenResumed(twoPhase, { from }, prngOf(1, 1));
    expect(resumes).toBeGreaterThan(0);
  });

  it("if several threads expand its states", async () => {
    const options = { scenario: "rms-5", workers: 2, ...tunedOptions({ chunkBits: 6 }) };
    const { resumes } = await expectSameWhenResumed(twoPhase, options, prngOf(1, 2));
    expect(resumes).toBeGreaterThan(0);
  });
});
