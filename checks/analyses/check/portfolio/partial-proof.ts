/** Adds to the report of an unfinished search what lemmas have found short of a verdict. */
import { counted } from "../../../base/text.ts";
import { picked } from "../../../base/values.ts";
import { assumptionText, listAssumptions } from "../../../results/assumptions.ts";
import type { Progress } from "../../../results/check-options.ts";
import type { CheckReport } from "../../../results/report.ts";
import { isAboutAllRuns } from "../caveats.ts";
import { isDecidableByLemmas } from "../lemmas/applicability.ts";
import type { CheckTask } from "../task.ts";

/** Says how far the lemmas got, for each property that they might have decided. */
export const withLemmaProgress = (
  report: CheckReport,
  task: CheckTask,
  { phase, states }: Progress,
): CheckReport => {
  const reason =
    `the proof ran beside the search, and was stopped at ${counted(states, "local state")} while ` +
    `${phase}; --method lemmas gives them all the time and memory`;
  const names = new Set(task.properties.filter(isDecidableByLemmas).map(({ name }) => name));
  const properties = report.properties.map((entry) =>
    entry.status === "unknown" && names.has(entry.name) ? { reason, ...entry } : entry,
  );
  return { ...report, properties };
};

/** Takes over the statuses that lemmas have decided, with their assumptions. */
export const withProved = (searched: CheckReport, lemmas: CheckReport): CheckReport => {
  const obstacle = lemmas.skipped !== undefined && { reason: lemmas.skipped };
  const properties = searched.properties.map((entry, at) => {
    if (entry.status !== "unknown") return entry;
    const found = lemmas.properties[at] ?? entry;
    return found.status === "unknown" ? { ...obstacle, ...found } : found;
  });
  if (!lemmas.properties.some(isAboutAllRuns)) return { ...searched, properties };

  const assumed = listAssumptions([...(searched.assumed ?? []), ...(lemmas.assumed ?? [])]);
  return {
    ...searched,
    properties,
    fastest: [...(searched.fastest ?? []), "lemmas"],
    ...picked(lemmas, "sampled"),
    ...(assumed.length > 0 && { holdingAssumptions: assumed.map(assumptionText), assumed }),
  };
};
