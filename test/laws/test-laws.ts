/** Tests metamorphic laws on seeded random models. `npm run laws` tries 10,000 for each law. */
import { expect, it } from "vitest";
import { IS_NIGHTLY } from "../support/tiers.ts";
import { type Law, runLaw } from "./law.ts";

const SEED = 1;

/** The nightly run tries all of a law's `quickModels`. So do mutants, which few models may expose. */
export const TRIES_ALL = IS_NIGHTLY || process.env["STRATEGOS_MUTANTS"] !== undefined;

/** Otherwise a law gets this share of them, and more only until its required cases have occurred. */
const SHARE = TRIES_ALL ? 1 : 1 / 8;

/** Meeting every case of every law takes minutes, so CI requires half, and two of a slow law. */
const requiredCases = ({ covers, cost }: Law): readonly string[] =>
  TRIES_ALL ? covers : covers.slice(0, cost === undefined ? Math.ceil(covers.length / 2) : 2);

/** Tests a law on this run's sample, and returns the cases that have occurred. */
const runSample = async (law: Law): Promise<readonly string[]> => {
  if (!TRIES_ALL && law.usualModels !== undefined) {
    const labels: string[] = [];
    for (const number of law.usualModels)
      labels.push(...(await runLaw(law, SEED, 1, number)).keys());
    return labels;
  }

  const isEnough = (models: number, cases: ReadonlyMap<string, number>): boolean =>
    models >= SHARE * law.quickModels && requiredCases(law).every((label) => cases.has(label));
  return [...(await runLaw(law, SEED, law.quickModels, 1, isEnough)).keys()];
};

export const testLaws = (laws: readonly Law[]): void => {
  it.each(laws.map((law) => [law.statement, law] as const))("%s", async (_, law) => {
    expect(await runSample(law)).toEqual(expect.arrayContaining([...requiredCases(law)]));
  });
};
