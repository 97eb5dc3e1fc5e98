/** The caveats on a verdict: assumptions and sampled checks. */
import { grouped } from "../../base/text.ts";
import { assumptionsOfFaults } from "../../engine/reductions/assumptions.ts";
import type { Tables } from "../../engine/states/tables.ts";
import type { Assumption } from "../../results/assumptions.ts";
import type { CheckReport, PropertyReport } from "../../results/report.ts";
import type { Confirmation } from "./evidence/ledger.ts";
import { assumptionsOfLedger } from "./evidence/verdict.ts";
import type { InstanceResult } from "./result.ts";

/** Whether a status says that no run violates the property, or that none meets its `sometimes`. */
export const isAboutAllRuns = ({ status }: PropertyReport): boolean =>
  status === "holds" || status === "not-met" || status === "out-of-reach";

/**
 * Whether the verdict or the status of any property is a claim about all runs, which a run that the
 * search did not cover could refute.
 */
export const claimsAbsence = ({ verdict, properties }: InstanceResult): boolean =>
  verdict === "holds-within-bounds" || properties.some(isAboutAllRuns);

/** Adds an assumption to each of a result's claims about all runs. */
export const assuming = (result: InstanceResult, assumption: Assumption): InstanceResult => ({
  ...result,
  ledger: result.ledger.assuming(assumption),
});

/**
 * Records that simplifications of the semantics have hidden no run from a result, apart from those
 * that its assumptions name.
 */
export const confirming = (
  result: InstanceResult,
  ...simplifications: readonly (
    | "timeUnit"
    | "timerLimits"
    | "connections"
    | "copies"
    | "roundOrder"
  )[]
): InstanceResult => ({
  ...result,
  ledger: result.ledger.confirm(
    ...simplifications.map((technique): Confirmation => ({ technique, answer: "no-run" })),
  ),
});

/** Lists all that the verdict and the statuses of a result assume. */
export const assumedBy = ({ ledger, property }: InstanceResult): readonly Assumption[] =>
  Object.values(assumptionsOfLedger(ledger, property)).flat();

/**
 * Returns the report's `sampled` note if only some of the rule calls were repeated to test that
 * rules are deterministic. Returns no field if all were repeated.
 */
export const sampledPurity = ({
  steps,
}: {
  readonly steps: Pick<Tables["steps"], "repeats">;
}): Pick<CheckReport, "sampled"> => {
  const { runs, repeated } = steps.repeats;
  const purity = `purity: ${grouped(repeated)} of ${grouped(runs)} rule calls were repeated`;
  return repeated < runs ? { sampled: [purity] } : {};
};

/** Names the omitted crashes and attacks that could matter to the steps in these tables. */
export const confirmFaults = (tables: Tables): Confirmation => ({
  technique: "faults",
  answer: "no-run",
  assumes: assumptionsOfFaults(tables),
});
