/**
 * The only module through which `check` reaches the method `lemmas`. It loads the prover on demand,
 * so that other checks start no slower. The browser bundle replaces it with `browser.ts`.
 */
import type { InstanceResult } from "../result.ts";
import type { CheckTask } from "../task.ts";

export { raceWithLemmas } from "./race.ts";

export const checkByLemmas = async (task: CheckTask): Promise<InstanceResult> =>
  (await import("./lemma-check.ts")).decideByLemmas(task);
