/** The phase of `check` that verifies the reductions, and records the evidence of a search. */
import { assumptionsOfSymmetry } from "../../engine/reductions/assumptions.ts";
import { type Assumption, assume } from "../../results/assumptions.ts";
import { confirmFaults } from "./caveats.ts";
import { confirmObsolete } from "./confirm-obsolete.ts";
import { warn } from "../../model/warnings.ts";
import { type Ledger, openLedger } from "./evidence/ledger.ts";
import type { RejectedReduction } from "./fallback.ts";
import { confirmVersions } from "./growing-versions.ts";
import type { InstanceResult } from "./result.ts";
import { recordSearch, type LivenessOutcome } from "./search-evidence.ts";
import { type FinishedSearch, confirmPartialOrder } from "./search.ts";
import { unofferedOutcomeWarningsOf } from "./unoffered-outcomes.ts";
import { verifyReductions, isReached } from "./soundness.ts";
import type { CheckTask } from "./task.ts";
import { warnOfTrivialGoals } from "./warnings.ts";

export interface Decision {
  readonly kind: "decided";
  readonly liveness: readonly LivenessOutcome[];
  /** Assumptions about state-space reductions that could not be verified. */
  readonly unverified: readonly Assumption[];
  readonly ledger: Ledger;
  /** The statistics to copy into the check's result. */
  readonly fields: FinishedSearch["statistics"] & Pick<InstanceResult, "seconds" | "stopped">;
}

/**
 * Returns a ledger with the confirmed evidence of a search. If a state-space reduction turns out to
 * be possibly unsound for this model, it rejects that reduction instead.
 */
export const gatherEvidence = async (
  task: CheckTask,
  { search, statistics }: FinishedSearch,
  liveness: readonly LivenessOutcome[],
): Promise<Decision | RejectedReduction> => {
  const soundness = await verifyReductions(task, search, liveness);
  if (soundness.kind === "rejected") return soundness;

  warnOfTrivialGoals(liveness);
  for (const warning of unofferedOutcomeWarningsOf(search.tables, "this search"))
    warn(search.tables.instance.parameters, null, warning);

  const { tables } = search;
  const { confirmations, assumptions } = soundness;
  const reached = task.properties.filter((property) => isReached({ search, liveness }, property));
  const readsBrokenInbox = tables.observed.dependsOnInbox && tables.instance.connections.length > 0;
  const searches = [search, ...liveness.map((outcome) => outcome.search)];
  const recorded = recordSearch(openLedger(task), task, search, liveness);
  const ledger = recorded
    .confirm(
      ...confirmations,
      ...confirmObsolete(search, task.properties, reached),
      ...confirmPartialOrder(search),
      confirmVersions(searches),
      { technique: "symmetric", answer: "no-run", assumes: assumptionsOfSymmetry(tables) },
      ...(recorded.awaits("faults") ? [confirmFaults(tables)] : []),
    )
    .assuming(...assumptions, ...(readsBrokenInbox ? [assume("inbox-of-broken-connection")] : []));

  const stopped = searches.find((candidate) => candidate.stopped !== null)?.stopped ?? null;
  const fields = { ...statistics, seconds: task.deadline.elapsedSeconds, stopped };
  const unverified = [...confirmations.flatMap(({ assumes = [] }) => assumes), ...assumptions];
  return { kind: "decided", liveness, unverified, ledger, fields };
};
