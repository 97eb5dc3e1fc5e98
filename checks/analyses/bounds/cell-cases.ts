/**
 * Lists the traitors' distinct strategies, for the small configurations of a parameter sweep in
 * which all properties hold.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { parametersFromJson } from "../../model/instance/parameters.ts";
import type { BoundsReport } from "../../results/bounds-report.ts";
import type { ScenesOptions, ScenesReport } from "../../results/scenes-report.ts";
import { scenes } from "../scenes/scenes.ts";

/** Listing traitor strategies repeats the search; this cap keeps the extra time negligible. */
const MAX_STRATEGIES = 200;
/**
 * State limit for listing traitor strategies if messages are signed, since the strategies then
 * cannot be counted in advance.
 */
const MAX_STATES = 1_000;

/**
 * Returns a report of the traitors' distinct strategies for each combination of a parameter sweep,
 * or null where none are listed.
 * @param options search limits, applied to each combination separately.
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
