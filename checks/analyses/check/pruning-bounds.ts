/** Names the bounds of a scenario that have kept a search from expanding some state. */
import { picked } from "../../base/values.ts";
import { InFlightLimits } from "../../engine/evaluation/state-constraint.ts";
import type { FoundGraph } from "../../engine/search/search.ts";
import type { CheckReport } from "../../results/report.ts";

/** Lists the bounds that pruned a state. Omits `within` if the caps explain every pruned state. */
export const pruningBoundsOf = ({ found, tables }: FoundGraph): Pick<CheckReport, "cutBy"> => {
  if (found.outside.length === 0) return {};

  const { caps = {}, within } = tables.instance.scenario;
  const allowedBy = (selected: typeof caps) => {
    const limits = new InFlightLimits(tables, selected);
    return (row: number): boolean => {
      const columns = found.columns(row);
      return limits.holds((node) => columns[node]!);
    };
  };
  const ofCaps = (["inFlight", "copies", "events"] as const)
    .filter((cap) => (caps[cap] ?? Infinity) < Infinity)
    .filter((cap) => !found.outside.every(allowedBy(picked(caps, cap))))
    .map((cap) => `caps.${cap}` as const);
  const isByWithin =
    within !== undefined && (ofCaps.length === 0 || found.outside.some(allowedBy(caps)));
  return { cutBy: isByWithin ? [...ofCaps, "within"] : ofCaps };
};
