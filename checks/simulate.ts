/**
 * The library's `simulate`, which takes a model or a world (ordinary code on simulated hosts). The
 * simulator of worlds is imported lazily, so that users of models do not load it.
 */
import type { Model } from "../models/language/protocol.ts";
import { revisedSimulation } from "./analyses/check/unexercised/revised-simulation.ts";
import { simulate } from "./analyses/simulate/simulate.ts";
import { UsageError } from "./base/errors.ts";
import type { SimulateOptions, SimulateReport } from "./results/simulate-report.ts";
import type { WorldOptions, WorldReport } from "./results/world-report.ts";
import { isWorld, type World } from "./sim/world/world.ts";

/**
 * Runs a world (real code on simulated hosts) under many schedules, to find a run that violates a
 * property.
 *
 * @throws UsageError for an invalid option.
 * @example
 * ```ts
 * import { simulate } from "strategos";
 * import type { World } from "strategos/sim";
 *
 * declare const billing: World;
 *
 * const report = await simulate(billing, { runs: 500, faults: { crash: 1 } });
 * ```
 * @category Random runs
 */
export function simulateSubject(world: World, options?: WorldOptions): Promise<WorldReport>;
/**
 * Tries random runs of a model until one violates a property, and then shortens that run. It suits
 * scenarios too large for `check`, but finding nothing proves nothing.
 *
 * @throws UsageError for an unknown scenario, bug, property or parameter value.
 * @example
 * ```ts
 * import { simulate } from "strategos";
 * import commit from "strategos/models/two-phase-commit";
 *
 * const report = await simulate(commit, { parameters: { participants: 8 }, runs: 100 });
 * report.verdict; // => "nothing-found"
 * ```
 * @category Random runs
 */
export function simulateSubject(model: Model, options?: SimulateOptions): Promise<SimulateReport>;
export async function simulateSubject(
  subject: Model | World,
  options: object = {},
): Promise<SimulateReport | WorldReport> {
  if (isWorld(subject)) return (await import("./sim/library.ts")).searchWorld(subject, options);

  // Worlds take this option, so a caller without types may expect it to apply to a model too.
  if ("faults" in options && options.faults !== undefined)
    throw new UsageError(
      "faults: simulate takes a model's faults from its scenario; add them there",
    );
  const { probeProperties = true }: SimulateOptions = options;
  const report = await simulate(subject, { ...options, probeProperties });
  return revisedSimulation(subject, report, options);
}
