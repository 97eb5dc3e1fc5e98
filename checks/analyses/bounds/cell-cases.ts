/** Enumerates the traitors' strategies, case by case, for small grid cells that hold. */
import type { Model } from "../../../models/language/protocol.ts";
import { parametersFromJson } from "../../model/parameters.ts";
import type { BoundsReport } from "../../results/bounds-report.ts";
import type { ScenesOptions, ScenesReport } from "../../results/scenes-report.ts";
import { scenes } from "../scenes/scenes.ts";

/** Enumerating cases repeats a grid cell's search; this cap keeps the extra time negligible. */
const MAX_STRATEGIES = 200;
/** Size cap for models with signed messages, where traitor strategies cannot be counted. */
const MAX_STATES = 1_000;

/**
 * Returns a `scenes` report for each grid cell, or null where no cases are enumerated.
 * @param options search limits, applied to each cell separately.
 */
export const casesInCells = async (
  model: Model,
  { cells, bug }: BoundsReport,
  options: ScenesOptions,
): Promise<readonly (ScenesReport | null)[]> => {
  const reports: (ScenesReport | null)[] = [];
  const hasVotes = model.vocabulary.synchronous && model.scenes?.vote !== undefined;
  for (const { verdict, traitors, parameters, states, strategies } of cells) {
    const isSmall = strategies !== null || states <= MAX_STATES;
    const hasCases = verdict === "holds-within-bounds" && traitors > 0 && isSmall;
    const report =
      hasVotes && bug === null && hasCases
        ? await scenes(model, {
            ...options,
            parameters: parametersFromJson(model, parameters),
            maxStrategies: MAX_STRATEGIES,
          })
        : null;
    reports.push(report?.cases ? report : null);
  }
  return reports;
};
