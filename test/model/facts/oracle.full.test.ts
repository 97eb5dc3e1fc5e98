/** Compares the verdicts on facts with an independent oracle, on generated models. */
import { expect, it } from "vitest";
import { range } from "../../../checks/base/collections.ts";
import { check, prove, simulate } from "../../../checks/index.ts";
import { expectSameOnThreads } from "../../support/threads.ts";
import { runs } from "../../support/tiers.ts";
import { modelOf, shortestViolation, walkOf } from "./walkers.ts";

const CASES = range(runs({ usual: 30, nightly: 1_000 })).map((seed) => {
  const walk = walkOf(seed);
  const length = shortestViolation(walk);
  return { seed, walk, length, isViolated: length !== null };
});

it("generates both verdicts for each rule", () => {
  expect(new Set(CASES.map(({ walk, isViolated }) => `${walk.rule} ${isViolated}`)).size).toBe(6);
});

it.each(CASES)("searches agree on model $seed", async ({ seed, walk, length, isViolated }) => {
  const model = modelOf(walk);
  const status = isViolated ? "violated" : "holds";
  const plain = await check(model);
  expect(plain).toMatchObject({ properties: [{ kind: "always", status }] });
  if (walk.traitors === 0) expect(plain.counterexample?.steps.length ?? null).toBe(length);
  if (isViolated) expect(plain.counterexample!.why!.message).toMatch(/^walker\d.* held \d/);

  for (const options of [{ scenario: "symmetric" }, { reduce: true }, { fastest: true }])
    expect(await check(model, options)).toMatchObject({ properties: [{ status }] });
  if (seed % 16 === 0) await expectSameOnThreads(model, {});
});

it.each(CASES.slice(0, 12))("simulation agrees on model $seed", async ({ walk, isViolated }) => {
  const { verdict } = await simulate(modelOf(walk), {
    guided: false,
    seed: 1,
    runs: 300,
    steps: 20,
  });
  expect(verdict === "violated").toBe(isViolated);
});

const REFUTED = CASES.filter(({ isViolated }) => isViolated);

it.each(REFUTED.slice(0, runs({ usual: 3, nightly: 60 })))(
  "a proof refutes model $seed too",
  async ({ walk }) => {
    const assume = `n = 3, t = ${walk.traitors}`;
    const report = await prove(modelOf(walk), { scenario: "unlimited", assume });
    expect(report).toMatchObject({ properties: [{ status: "violated" }] });
  },
);
