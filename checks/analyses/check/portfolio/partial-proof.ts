/** Adds to the report of an unfinished search what lemmas have found short of a verdict. */
import { counted } from "../../../base/text.ts";
import { picked } from "../../../base/values.ts";
import { assumptionText, listAssumptions } from "../../../results/assumptions.ts";
import type { Progress } from "../../../results/check-options.ts";
import type { CheckReport } from "../../../results/report.ts";
import { isAboutAllRuns } from "../caveats.ts";
import { Ledger, type Standing } from "../evidence/ledger.ts";
import { isPropertyObligation } from "../evidence/obligations.ts";
import { assumptionsOfLedger, propertyReportsOf } from "../evidence/verdict.ts";
import { isDecidableByLemmas } from "../lemmas/applicability.ts";
import type { CheckTask } from "../task.ts";
import type { TimedSearch } from "./timed-search.ts";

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

/**
 * Merges the evidence of lemmas into that of the search, and reads the statuses and their assumptions
 * from the result. The verdict stays that of the search.
 */
export const withProved = (
  searched: CheckReport,
  search: TimedSearch,
  lemmas: CheckReport,
  evidence: readonly Standing[],
): CheckReport => {
  const own = Ledger.restore(search.evidence);
  const ledger = own.merge(evidence);
  const merged = propertyReportsOf(ledger, search.task.properties);
  const obstacle = lemmas.skipped !== undefined && { reason: lemmas.skipped };
  const properties = searched.properties.map((entry) => {
    if (entry.status !== "unknown") return entry;
    const found = merged.find(({ name }) => name === entry.name) ?? entry;
    return found.status === "unknown" ? { ...obstacle, ...found } : found;
  });
  if (!lemmas.properties.some(isAboutAllRuns)) return { ...searched, properties };

  const ofStatuses = listAssumptions(
    ledger.standings.flatMap(({ obligation, assumes }) =>
      isPropertyObligation(obligation) ? assumes : [],
    ),
    assumptionsOfLedger(own, searched.property).ofVerdict,
  );
  const assumed = listAssumptions([...(searched.assumed ?? []), ...ofStatuses]);
  return {
    ...searched,
    properties,
    fastest: [...(searched.fastest ?? []), "lemmas"],
    ...picked(lemmas, "sampled"),
    ...(ofStatuses.length > 0 && { holdingAssumptions: ofStatuses.map(assumptionText), assumed }),
  };
};
