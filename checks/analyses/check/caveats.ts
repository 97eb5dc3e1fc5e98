/** The caveats on a verdict: assumptions, abandoned reductions, and sampled checks. */
import { grouped } from "../../base/text.ts";
import {
  assumptionsOfHolding,
  assumptionsOfObsolete,
  VOTES_AS_GUARDS,
} from "../../engine/reductions/assumptions.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import type { Instance } from "../../model/instance.ts";
import { isLiveness } from "../../model/kinds.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import type { CheckReport } from "../../results/report.ts";
import type { Decision } from "./decide.ts";

/** @param violated the violated property that determines the verdict, if any. */
export const caveatsOf = (
  { tables, stopped }: CheckingSearch,
  properties: readonly CheckedProperty[],
  { liveness, unverified, fields }: Decision,
  violated: CheckedProperty | undefined,
): Pick<CheckReport, "assumptions" | "fallbacks" | "sampled"> => {
  const holds = violated === undefined && stopped === null;
  const holdsAny = fields.properties.some(({ status }) => status === "holds");
  const violationAssumptions =
    violated === undefined
      ? []
      : [
          ...unverified.filter((text) => text === VOTES_AS_GUARDS),
          ...assumptionsOfObsolete(tables, properties, violated),
        ];
  const holdingAssumptions =
    holds || holdsAny
      ? [
          ...unverified,
          ...assumedFairness(tables.instance, fields),
          ...assumedOfRecorders(tables.instance),
          ...(tables.observed.dependsOnInbox && tables.instance.connections.length > 0
            ? ["inboxEmpty is false at the end of a broken connection until it has reconnected"]
            : []),
          ...assumptionsOfHolding(tables),
          ...assumptionsOfObsolete(tables, properties, undefined),
        ]
      : [];
  const assumptions = [
    ...violationAssumptions,
    ...holdingAssumptions
      .filter((text) => !violationAssumptions.includes(text))
      .map((text) => (holds ? text : `${text} (for the properties that hold)`)),
  ];
  const fallbacks = liveness.flatMap((one) => one.fallbacks);
  const { runs, repeated } = tables.steps.repeats;
  const purity = `purity: ${grouped(repeated)} of ${grouped(runs)} rule calls were repeated`;
  return {
    ...(assumptions.length > 0 && { assumptions }),
    ...(fallbacks.length > 0 && { fallbacks }),
    ...(holds && repeated < runs && { sampled: [purity] }),
  };
};

/**
 * Recorders see a restart, but not its crash. The search also restarts a node right after its crash,
 * which hides the difference unless a step needs the node to be down.
 */
const assumedOfRecorders = ({ model, nodes, scenario }: Instance): readonly string[] => {
  const recordsRestart = nodes.some(({ role, faults }) => {
    const recorders = model.history?.record[role];
    return faults.restart >= 0 && typeof recorders === "object" && "Restart" in recorders;
  });
  return recordsRestart && (scenario.perfect?.length ?? 0) > 0
    ? ["the history may record a crash as late as the restart"]
    : [];
};

const assumedFairness = (
  { scenario: { stronglyFair = [] } }: Instance,
  { properties }: Decision["fields"],
): readonly string[] =>
  stronglyFair.length > 0 &&
  properties.some(({ kind, status }) => isLiveness(kind) && status === "holds")
    ? [`fairness is strong for ${stronglyFair.join(", ")}`]
    : [];
