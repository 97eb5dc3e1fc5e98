/** Reads a ledger: its verdict, the statuses of its properties, and what these assume. */
import {
  type CheckedProperty,
  isWitness,
  propertyScope,
} from "../../../model/properties/checked-property.ts";
import { listAssumptions, type Assumption } from "../../../results/assumptions.ts";
import type { PropertyReport, Verdict } from "../../../results/report.ts";
import type { Ledger } from "./ledger.ts";
import { type Evidence, NO_EVIDENCE, type Standing } from "./ledger.ts";
import { type Obligation, isPropertyObligation } from "./obligations.ts";

/** The only function that can return a pass of a model. */
export const decideVerdict = (ledger: Ledger): Exclude<Verdict, "invalid-model"> => {
  const failed = failedObligations(ledger).map(({ obligation }) => obligation);
  if (failed.some(isViolable)) return "violated";

  // A vacuous verdict says that nothing is violated, so it needs all properties decided too.
  const open = openObligations(ledger);
  if (open.some((obligation) => isPropertyObligation(obligation) || obligation.kind === "validity"))
    return "budget-exceeded";
  if (failed.length > 0) return "vacuous";

  const isEarned = open.length === 0 && ledger.standings.length > 0;
  return isEarned ? "holds-within-bounds" : "budget-exceeded";
};

/** Whether the failure of an obligation is a violation. Any other failure is a vacuity. */
export const isViolable = (obligation: Obligation): boolean =>
  isPropertyObligation(obligation) && obligation.requires === "no-run";

/** Lists the obligations of the verdict whose evidence contradicts them. */
export const failedObligations = ({ standings }: Ledger): readonly Standing[] =>
  standings.filter(
    ({ obligation: { decides, requires }, answer }) =>
      decides && answer !== "open" && answer !== requires,
  );

/** Lists the obligations of the verdict for which no evidence counts. */
export const openObligations = ({ standings }: Ledger): readonly Obligation[] =>
  standings.flatMap(({ obligation, answer }) =>
    obligation.decides && answer === "open" ? [obligation] : [],
  );

/** Lists the reasons why a check is vacuous. Empty unless it has covered all runs. */
export const vacuityReasonsOf = (ledger: Ledger): readonly string[] =>
  openObligations(ledger).some(({ kind }) => kind === "validity")
    ? []
    : failedObligations(ledger).flatMap(
        ({ obligation, vacuity }) => vacuity ?? obligation.vacuity ?? [],
      );

export const propertyReportsOf = (
  { standings }: Ledger,
  properties: readonly CheckedProperty[],
): readonly PropertyReport[] => {
  const byName = Map.groupBy(standings, ({ obligation }) => obligation.name);
  return properties.map((property) => {
    const { name, definition } = property;
    const related = byName.get(name) ?? [];
    const { answer, details } =
      related.find(({ obligation }) => isPropertyObligation(obligation)) ?? NO_EVIDENCE;
    const isTruncated = related.some(
      (standing) => standing.obligation.kind === "truncation" && standing.answer === "run",
    );
    const status = statusOf(property, answer, isTruncated);
    return { name, kind: definition.kind, depth: null, status, ...details };
  });
};

const statusOf = (
  property: CheckedProperty,
  answer: Evidence["answer"],
  isTruncated: boolean,
): PropertyReport["status"] => {
  if (answer === "open") return "unknown";
  if (isWitness(property)) return answer === "run" ? "met" : "not-met";
  if (answer === "run") return "violated";
  if (isTruncated) return property.outOfReach ? "out-of-reach" : "undecided";
  return property.outOfReach && propertyScope(property) !== "run" ? "out-of-reach" : "holds";
};

/**
 * Returns what the verdict assumes, and what only the statuses of properties assume. For example, a
 * violation of property A is real, whatever was assumed to show that property B holds.
 * @param violated the property whose counterexample the report shows, if any.
 */
export const assumptionsOfLedger = (
  ledger: Ledger,
  violated: string | null,
): Readonly<Record<"ofVerdict" | "ofStatuses", readonly Assumption[]>> => {
  const { standings } = ledger;
  const verdict = decideVerdict(ledger);
  const ofProperties = standings.filter(({ obligation }) => isPropertyObligation(obligation));
  const basis =
    verdict === "holds-within-bounds" || verdict === "vacuous"
      ? standings
      : ofProperties.filter(({ obligation }) => obligation.name === violated);

  const ofVerdict = listAssumptions(basis.flatMap(({ assumes }) => assumes));
  const ofStatuses = listAssumptions(
    ofProperties.flatMap(({ assumes }) => assumes),
    ofVerdict,
  );
  return { ofVerdict, ofStatuses };
};
