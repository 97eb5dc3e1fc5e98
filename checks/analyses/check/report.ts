/** The last phase of `check`: assembles the fields of the report. */
import type { Composition } from "../../engine/composition/compose.ts";
import { RECURSION } from "../../engine/reductions/assumptions.ts";
import { reductionsIn } from "../../engine/reductions/partial-order/applicability.ts";
import { ReducedSearch } from "../../engine/reductions/partial-order/reduced-search.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import { memoryLimitOf } from "../../engine/search/limits.ts";
import type { Instance } from "../../model/instance.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import { UNSTOPPED } from "../../results/constants.ts";
import type { CheckOptions, CheckReport, Counterexample } from "../../results/report.ts";
import { counterexampleOfStrategy } from "../../semantics/traces/round-counterexample.ts";
import { caveatsOf } from "./caveats.ts";
import { unfiredRules } from "./coverage.ts";
import type { Decision } from "./decide.ts";
import { vacuousLiveness } from "./liveness.ts";
import type { Traces } from "./minimise.ts";
import { missedWitnesses, propertyReport, unviolatedVerdict } from "./statuses.ts";
import type { CheckQuestion, CheckTask, FoundViolation } from "./task.ts";

export const report = (
  { properties, limits, options }: CheckTask,
  search: CheckingSearch,
  decision: Decision,
  { violation, ...others }: Traces,
): Partial<CheckReport> => ({
  ...decision.fields,
  ...(isPartial(options) && withoutVacuity(decision)),
  ...caveatsOf(search, properties, decision, violation?.property),
  ...reductionsOf(search),
  ...others,
  ...(violation !== null && violationOf(violation, decision)),
  memoryLimit: memoryLimitOf(limits, decision.fields.stopped),
});

/** Says which partial-order reductions a search used, and why not the others. */
const reductionsOf = (search: CheckingSearch): Pick<CheckReport, "reduced" | "fallbacks"> => {
  if (!(search instanceof ReducedSearch)) return {};
  const { fallbacks } = search.applicability;
  return {
    reduced: reductionsIn(search.applicability),
    ...(fallbacks.length > 0 && { fallbacks }),
  };
};

/** The report fields to overwrite when a property is violated. */
const violationOf = (
  { property, counterexample, others, notLeast }: FoundViolation,
  { fields }: Decision,
) => ({
  verdict: "violated" as const,
  property: property.name,
  // A reduced search may have ended at another violation, before it reached this shorter one.
  properties: fields.properties.map((one) =>
    one.name === property.name && one.status === "unknown"
      ? { ...one, status: "violated" as const }
      : one,
  ),
  counterexample,
  notLeast,
  others,
});

/**
 * Whether the check covers only part of the scenario: it searches for one reachability goal, or
 * starts from the end of a trace.
 */
const isPartial = ({ seek, from }: CheckOptions): boolean =>
  seek !== undefined || from !== undefined;

/**
 * A check of only part of a scenario is not reported as vacuous for unmet reachability goals or
 * unfired rules. An undecided liveness property still makes the verdict vacuous.
 */
const withoutVacuity = ({ fields, liveness }: Decision): Partial<CheckReport> => {
  const vacuity = vacuousLiveness(liveness.filter(({ result }) => result?.status === "undecided"));
  const isExcused = fields.verdict === "vacuous" && vacuity.length === 0;
  return { vacuity, verdict: isExcused ? "holds-within-bounds" : fields.verdict };
};

/** Report fields for a check that stops before the search starts. */
export const unexplored = ({ instance, properties }: CheckQuestion): Partial<CheckReport> => ({
  verdict: "budget-exceeded",
  properties: properties.map(({ name, definition }) => ({
    name,
    kind: definition.kind,
    status: "unknown",
    depth: null,
  })),
  rules: unfiredRules(instance),
});

/** Default report fields, which are also those reported for an invalid model. */
export const BLANK = {
  parameters: {},
  method: "search",
  adversary: null,
  verdict: "invalid-model",
  property: null,
  properties: [],
  states: 0,
  initial: 0,
  generated: 0,
  cut: 0,
  depth: 0,
  seconds: 0,
  ...UNSTOPPED,
  rules: [],
  misread: [],
  warnings: [],
  vacuity: [],
  coverage: null,
  counterexample: null,
  notLeast: null,
  others: [],
  samples: [],
  problem: null,
} satisfies Partial<CheckReport>;

/**
 * The report of a compositional check, which combines the results of a protocol's recursive calls.
 * @throws Error if the counterexample does not replay: the model's `recursion` is then wrong.
 */
export const composedReportOf = (instance: Instance, composition: Composition) => {
  const { statuses, states, initial, depth, seconds, stopped, skipped, worst } = composition;
  const isSettled = (property: CheckedProperty): boolean =>
    statuses.some((status) => status.property === property && status.settled !== null);
  const properties = statuses.map(({ property }) => property);
  const vacuity = stopped === null ? missedWitnesses(properties, isSettled) : [];
  return {
    verdict: worst === null ? unviolatedVerdict(stopped, vacuity) : ("violated" as const),
    property: worst?.property.name ?? null,
    properties: properties.map((property) =>
      propertyReport(property, isSettled(property) ? depth : null, stopped === null),
    ),
    states,
    initial,
    generated: states,
    depth,
    seconds,
    stopped,
    ...(skipped !== undefined && { skipped }),
    vacuity,
    ...(worst === null && stopped === null && { assumptions: [RECURSION] }),
    rules: unfiredRules(instance),
    counterexample: worst === null ? null : verifiedCounterexample(instance, composition, worst),
  };
};

/**
 * Validates a compositional result by replaying the traitors' worst strategy through the rules,
 * which must give the same violation, lie count and length.
 */
const verifiedCounterexample = (
  instance: Instance,
  { statuses }: Composition,
  { property, strategy, lies, length }: NonNullable<Composition["worst"]>,
): Counterexample => {
  const properties = statuses.map(({ property }) => property);
  const shown = { property, properties, minimal: true };
  const found = counterexampleOfStrategy(instance, strategy, shown);
  if (found.lies === lies && found.length === length) return found;
  throw new Error(
    `the recursion of ${instance.model.name} does not match its rules: composition gives ` +
      `${lies} lies and ${length} messages, the rules give ${found.lies} and ${found.length}`,
  );
};
