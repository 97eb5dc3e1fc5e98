import { expect, it } from "vitest";
import { getOrCreate } from "../../checks/base/collections.ts";
import { type Law, runLaw } from "./law.ts";
import { OF_METHODS, REQUIRED_LABELS } from "./of-methods.ts";
import { TRIES_ALL } from "./test-laws.ts";

const SEED = 1;

/** CI tries a third of each family's models, which lacks a few of the required combinations. */
const SAMPLE = TRIES_ALL ? { divisor: 1, maxMissing: 0 } : { divisor: 3, maxMissing: 4 };

/** Each family runs once, although two tests need its result. */
const samples = new Map<Law, ReturnType<typeof runLaw>>();
const sampleOf = (law: Law) =>
  getOrCreate(samples, law, () => runLaw(law, SEED, Math.ceil(law.quickModels / SAMPLE.divisor)));

it.each(OF_METHODS.map((law) => [law.statement, law] as const))("%s", async (_, law) => {
  await expect(sampleOf(law)).resolves.not.toHaveLength(0);
});

it("uses each variant with each other one that it allows, and with each kind of property", async () => {
  const labels = new Set<string>();
  for (const law of OF_METHODS) for (const label of (await sampleOf(law)).keys()) labels.add(label);

  const missing = REQUIRED_LABELS.filter((label) => !labels.has(label));
  expect(missing.length, missing.join("; ")).toBeLessThanOrEqual(SAMPLE.maxMissing);
});
