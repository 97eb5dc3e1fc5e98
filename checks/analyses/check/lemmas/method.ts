/**
 * The only module through which `check` reaches the method `lemmas`. It loads the prover on demand,
 * so that other checks start no slower. The browser bundle replaces it with `browser.ts`.
 */
import type { CheckReport } from "../../../results/report.ts";
import type { InternalCheckOptions } from "../options.ts";
import type { InstanceResult } from "../result.ts";
import type { CheckTask } from "../task.ts";
import type { CheckByOneMethod } from "./race.ts";

/** Runs a check, with lemmas beside its search if the option `fastest` leaves the method open. */
export const raceWithLemmas = async (
  options: InternalCheckOptions,
  check: CheckByOneMethod,
): Promise<CheckReport> => {
  const { fastest = false, method, implicitLemmas } = options;
  if (!fastest || method !== undefined || implicitLemmas === false) return check(options);

  const { LemmaRace } = await import("./race.ts");
  return new LemmaRace(options, check).run();
};

export const checkByLemmas = async (task: CheckTask): Promise<InstanceResult> =>
  (await import("./lemma-check.ts")).decideByLemmas(task);
