/** All that traitors can do in those cells of a grid that hold, if it is little. */
import type { Model } from "../../../models/language/protocol.ts";
import { parametersFromJson } from "../../model/parameters.ts";
import type { BoundsReport } from "../../results/bounds-report.ts";
import type { ScenesOptions, ScenesReport } from "../../results/scenes-report.ts";
import { scenes } from "../scenes/scenes.ts";

/** Each of these cells is searched once more, which should not be noticed beside the first time. */
const MAX_STRATEGIES = 200;
/** Applies where strategies have no number, since messages are signed. */
const MAX_STATES = 1_000;

/**
 * Returns one report of `scenes` for each cell; null for cells without cases.
 * @param options limits apply to each cell by itself.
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
    const isTold = verdict === "holds-within-bounds" && traitors > 0 && isSmall;
    const report =
      hasVotes && bug === null && isTold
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
