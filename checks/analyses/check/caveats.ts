/** The caveats on a verdict: assumptions, abandoned reductions, and sampled checks. */
import { InvalidModel, unlessThrows } from "../../base/errors.ts";
import { grouped } from "../../base/text.ts";
import { View } from "../../engine/evaluation/view.ts";
import {
  assumptionsOfPass,
  OBSOLETE_NOT_IN_FLIGHT,
  passReliesOnObsolete,
  runReliesOnObsolete,
  VOTES_AS_GUARDS,
} from "../../engine/reductions/assumptions.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import type { Tables } from "../../engine/states/tables.ts";
import { writtenRecordersOf } from "../../model/facts/fact-records.ts";
import type { Instance } from "../../model/instance.ts";
import { isLiveness } from "../../model/kinds.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import type { CheckReport, PropertyReport } from "../../results/report.ts";
import type { InstanceResult } from "./result.ts";

/** Adds assumptions that a report does not have yet. */
export const withAssumptions = <Report extends Pick<CheckReport, "assumptions">>(
  report: Report,
  more: Iterable<string>,
): Report => {
  const { assumptions = [] } = report;
  const added = [...more].filter((text) => !assumptions.includes(text));
  return added.length === 0 ? report : { ...report, assumptions: [...assumptions, ...added] };
};

/** Whether a status says that no run violates the property, or that none meets its `sometimes`. */
export const isAboutAllRuns = ({ status }: PropertyReport): boolean =>
  status === "holds" || status === "not-met" || status === "out-of-reach";

/**
 * Whether the verdict or the status of any property is a claim about all runs, which a run that the
 * search did not cover could refute.
 */
export const claimsAbsence = ({ verdict, properties }: InstanceResult): boolean =>
  verdict === "holds-within-bounds" || properties.some(isAboutAllRuns);

/**
 * Adds an assumption behind a result's claims about all runs. Does nothing if it makes none.
 * If the verdict is a pass or vacuous, the assumption qualifies the verdict, and goes into
 * `assumptions`. Otherwise it goes into `holdingAssumptions`: a violation of property A is real,
 * whatever was assumed to show that property B holds.
 */
export const assuming = (result: InstanceResult, assumption: string): InstanceResult => {
  if (!claimsAbsence(result)) return result;

  const isDecided = result.verdict === "holds-within-bounds" || result.verdict === "vacuous";
  if (isDecided) return withAssumptions(result, [assumption]);

  const { holdingAssumptions = [] } = result;
  return { ...result, holdingAssumptions: [...new Set([...holdingAssumptions, assumption])] };
};

/**
 * Returns the unproven assumptions of a search, in two lists. The verdict depends on `assumptions`.
 * If property A is violated and B holds, `holdingAssumptions` lists what only the claim about B
 * depends on.
 * @param unverified assumptions about reductions that could not be verified completely.
 * @param violated the violated property that determines the verdict, if any.
 */
export const assumptionsOfSearch = (
  search: CheckingSearch,
  properties: readonly CheckedProperty[],
  reports: CheckReport["properties"],
  unverified: readonly string[],
  violated: CheckedProperty | undefined,
): Pick<InstanceResult, "assumptions" | "holdingAssumptions"> => {
  const { tables, stopped } = search;
  const holds = violated === undefined && stopped === null;

  const violationAssumptions =
    violated === undefined ? [] : assumptionsOfRuns([violated], search, unverified);

  const holdingAssumptions =
    holds || reports.some(isAboutAllRuns)
      ? [
          ...unverified,
          ...assumedFairness(tables.instance, reports),
          ...(tables.history.isKept ? recorderAssumptions(tables.instance) : []),
          ...(tables.observed.dependsOnInbox && tables.instance.connections.length > 0
            ? ["inboxEmpty is false at the end of a broken connection until it has reconnected"]
            : []),
          ...assumptionsOfPass(tables),
          ...(passReliesOnObsolete(tables, properties) ? [OBSOLETE_NOT_IN_FLIGHT] : []),
        ]
      : [];

  if (holds) return { assumptions: holdingAssumptions };

  const reached = reports.filter(({ status }) => status === "violated" || status === "met");
  const alsoReached = properties.filter(
    ({ name }) => name !== violated?.name && reached.some((report) => report.name === name),
  );
  const reachedAssumptions = assumptionsOfRuns(alsoReached, search, unverified);

  const others = [...holdingAssumptions, ...reachedAssumptions].filter(
    (text) => !violationAssumptions.includes(text),
  );
  return { assumptions: violationAssumptions, holdingAssumptions: [...new Set(others)] };
};

/**
 * Returns what the counterexamples and witnesses of the `reached` properties assume. Two reductions
 * can add runs to a model: `countsVotes` delivers a whole quorum at once, and `obsolete` drops
 * messages, which can empty an inbox early.
 */
const assumptionsOfRuns = (
  reached: readonly CheckedProperty[],
  search: CheckingSearch,
  unverified: readonly string[],
): readonly string[] => {
  if (reached.length === 0) return [];

  const ofVotes = unverified.filter((text) => text === VOTES_AS_GUARDS);
  const reliesOnObsolete = reached.some((property) =>
    runReliesOnObsolete(tablesObservedBy(property, search), property),
  );
  return reliesOnObsolete ? [...ofVotes, OBSOLETE_NOT_IN_FLIGHT] : ofVotes;
};

/**
 * Finds out whether the given property, or the scenario's `within`, depends on `inboxEmpty`. A
 * reduction that drops obsolete messages can empty an inbox early, so a violation of such a
 * property needs a caveat.
 *
 * The search's own flag, `observed.dependsOnInbox`, is set if any property depends on `inboxEmpty`.
 * This returns tables in which the flag covers only the given property and `within`.
 */
const tablesObservedBy = (
  { definition }: CheckedProperty,
  { tables, found }: CheckingSearch,
): Tables => {
  if (!tables.observed.dependsOnInbox || !tables.obsolete.hasDropped) return tables;

  const isolated = { ...tables, observed: { dependsOnInbox: false } };
  const { within } = tables.instance.scenario;
  const observeAll = (): Tables => {
    for (const { observation } of within === undefined ? [definition] : [definition, within])
      found.eachHolding(new View(isolated, observation, []), found.size, () => {});
    return isolated;
  };
  // The search stops evaluating a property once it is decided, so its observation may throw in a
  // later state. In that case, assume that the property depends on `inboxEmpty`.
  return unlessThrows(InvalidModel, observeAll) ?? tables;
};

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

/**
 * Returns a caveat for a model whose history (ghost) variable records restarts, if the scenario has
 * a perfect failure detector.
 * A crash runs no rule, so the variable learns of the crash only at the restart. That is usually
 * harmless, since the search also tries restarting at once. But a perfect detector fires only while
 * the node is down, so its step is recorded before the crash that caused it.
 */
const recorderAssumptions = ({ model, nodes, scenario }: Instance): readonly string[] => {
  const recordsRestart = nodes.some(({ role, faults }) => {
    const recorders = writtenRecordersOf(model)[role];
    return faults.restart >= 0 && typeof recorders === "object" && "Restart" in recorders;
  });
  return recordsRestart && (scenario.perfect?.length ?? 0) > 0
    ? ["the history may record a crash as late as the restart"]
    : [];
};

const assumedFairness = (
  { scenario: { stronglyFair = [] } }: Instance,
  properties: CheckReport["properties"],
): readonly string[] =>
  stronglyFair.length > 0 &&
  properties.some(({ kind, status }) => isLiveness(kind) && status === "holds")
    ? [`fairness is strong for ${stronglyFair.join(", ")}`]
    : [];
