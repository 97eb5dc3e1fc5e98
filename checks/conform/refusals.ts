/** Finds what keeps a conformance test without a difference from passing. */
import { simulationCaveatsOf } from "../analyses/simulate/warnings.ts";
import type { Instance } from "../model/instance.ts";
import type { ConformResult } from "../results/conform-report.ts";
import { refusalsInScenario } from "../results/model-caveats.ts";
import { caveatOfFinding } from "../results/model-findings.ts";
import { caveatOfWarning } from "../results/warnings.ts";

/** The size of the simulation whose extra runs look for mistakes in the model. */
const SAMPLE = { seed: 1, runs: 100, steps: 100, properties: [] };

/**
 * Refuses outcomes that the code never took, and mistakes of the model such as a message that it
 * builds but never sends, since the code that follows them was not compared.
 */
export const refusalsOfTest = (
  instance: Instance,
  { untaken, random }: ConformResult,
  isOver: () => boolean,
): Pick<ConformResult, "refused"> => {
  // A schedule in rounds lists all lies, of which a scenario for random runs may have too many.
  const isTooLarge = random !== null && instance.inRounds && instance.traitors > 0;
  const { warnings } = simulationCaveatsOf(instance, SAMPLE, true, () => isTooLarge || isOver());
  return refusalsInScenario(instance.model, instance.scenarioName, [
    ...warnings.map(caveatOfWarning).filter((caveat) => caveat.class === "mistake"),
    ...(untaken === undefined ? [] : [caveatOfFinding("untaken-outcome", untaken)]),
  ]);
};
