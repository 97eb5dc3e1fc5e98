/** Describes the bounds within which the simulator has explored a world (a simulated system). */
import { nonEmptyTexts, grouped } from "../../base/text.ts";
import { DEFAULT_WORLD_DURATION, EXTRA_STEPS, MAX_JITTER } from "../../results/constants.ts";
import { faultNames, faultRow } from "../../results/faults.ts";
import type { WorldReport } from "../../results/world-report.ts";
import {
  budgetLimits,
  faultBudgetsText,
  type ReportedBudget,
} from "../check/fault-budgets-text.ts";
import { nodeRanges } from "../render/node-ranges.ts";

/**
 * Returns a phrase for each bound of a simulation: hosts, faults, duration and delays. Outage
 * lengths and clock drift are mentioned only if a fault that uses them is enabled.
 */
export const worldBoundsText = ({ hosts, bounds, properties }: WorldReport): readonly string[] => {
  const { faults, duration, settle, delays, longest = 0, outages, drift } = bounds;
  const allowsFault = (fault: string): boolean =>
    budgetLimits(faults[fault] as ReportedBudget).length > 0;
  const hasLiveness = properties.some(({ kind }) => kind === "eventually");
  const times = (values: readonly number[]): string => `${values.map(grouped).join(", ")} ms`;

  return nonEmptyTexts([
    hosts.length === 0 ? "no hosts" : `${hosts.length > 1 ? "hosts" : "host"} ${nodeRanges(hosts)}`,
    ...faultBudgetsText(faults),
    `duration ${times([duration ?? DEFAULT_WORLD_DURATION])}${duration === null ? `, extended by up to ${EXTRA_STEPS} steps` : ""}`,
    hasLiveness && `${times([settle])} to settle`,
    delays.length === 0 ? "no network delays" : `network delays of ${times(delays)}`,
    longest > 0 && longest < MAX_JITTER && `local delays of up to ${times([MAX_JITTER])}`,
    longest > Math.max(1, ...delays) && `up to ${times([longest])} to meet another event`,
    outages.length > 0 &&
      TIMED_FAULTS.some(({ key }) => allowsFault(key)) &&
      `faults that last ${times(outages)}`,
    allowsFault("clockDrift") && `drift ${drift}`,
  ]);
};

/** The simulator's faults that last for some time, and so use the configured outage lengths. */
const TIMED_FAULTS = faultNames("simulator")
  .map(faultRow)
  .filter(({ isLasting }) => isLasting);
