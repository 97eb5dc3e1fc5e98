/** The last phase of `check`: assembles the fields of the report. */
import { memoryLimitOf } from "../../engine/search/limits.ts";
import type { Instance } from "../../model/instance.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import { UNSTOPPED, type CheckOptions, type CheckReport } from "../../results/report.ts";
import { caveatsOf } from "./caveats.ts";
import { unfiredRules } from "./coverage.ts";
import type { Decision } from "./decide.ts";
import type { FoundViolation } from "./found-violation.ts";
import type { Traces } from "./minimise.ts";
import type { CheckTask, Explored } from "./task.ts";
import { vacuousLiveness } from "./statuses.ts";
import { reductionsOf } from "./partial-order.ts";

export const report = (
  { properties, limits, options }: CheckTask,
  { search }: Explored,
  decision: Decision,
  { violation, samples }: Traces,
): Partial<CheckReport> => ({
  ...decision.fields,
  ...(isPartial(options) && withoutVacuity(decision)),
  ...caveatsOf(search, properties, decision, violation?.property),
  ...reductionsOf(search),
  samples,
  ...(violation !== null && violationOf(violation, decision)),
  memoryLimit: memoryLimitOf(limits, decision.fields.stopped),
});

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
export const unexplored = (
  instance: Instance,
  properties: readonly CheckedProperty[],
): Partial<CheckReport> => ({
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
