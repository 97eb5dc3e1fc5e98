import { expect, it } from "vitest";
import { getOrCreate } from "../../checks/base/collections.ts";
import { type Law, runLaw } from "./law.ts";
import { OF_METHODS, REQUIRED_LABELS } from "./of-methods.ts";

const SEED = 1;

/** Each family runs once, although two tests need its result. Mutants get the same sample as CI. */
const samples = new Map<Law, ReturnType<typeof runLaw>>();
const sampleOf = (law: Law) => getOrCreate(samples, law, () => runLaw(law, SEED, law.quickModels));

it.each(OF_METHODS.map((law) => [law.statement, law] as const))("%s", async (_, law) => {
  await expect(sampleOf(law)).resolves.not.toHaveLength(0);
});

it("uses each variant with each other one that it allows, and with each kind of property", async () => {
  const labels = new Set<string>();
  for (const law of OF_METHODS) for (const label of (await sampleOf(law)).keys()) labels.add(label);

  expect(REQUIRED_LABELS.filter((label) => !labels.has(label))).toEqual([]);
});
