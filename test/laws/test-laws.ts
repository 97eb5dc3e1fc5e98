/** Tests metamorphic laws on the random models of seed 1. The soak of `.ci/run` tries other seeds. */
import { expect, it } from "vitest";
import { type Law, runLaw } from "./law.ts";

const SEED = 1;

export const testLaws = (laws: readonly Law[]): void => {
  it.each(laws.map((law) => [law.statement, law] as const))("%s", async (_, law) => {
    const cases = await runLaw(law, SEED, law.quickModels);
    expect([...cases.keys()]).toEqual(expect.arrayContaining([...law.covers]));
  });
};
