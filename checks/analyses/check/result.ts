/**
 * The result of checking one scenario of a model, whether by a search of all states, by composition
 * or by abstraction.
 */
import type { Instance } from "../../model/instance.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import { UNSTOPPED } from "../../results/constants.ts";
import type {
  CheckReport,
  Counterexample,
  PropertyReport,
  ReportSubject,
} from "../../results/report.ts";
import { unfiredRules } from "./coverage.ts";

/**
 * A verdict with its counts, traces and caveats: a report without the fields that identify the
 * model. The JSON report prints optional fields in the order in which the code sets them on this
 * object, except that the lists of assumptions come last.
 */
export type InstanceResult = Omit<CheckReport, keyof ReportSubject | "module" | "fastest">;

export interface FoundViolation {
  readonly property: CheckedProperty;
  readonly counterexample: Counterexample;
  /** Further counterexamples, each with a different causal order of events. */
  readonly others: readonly Counterexample[];
  readonly notLeast: CheckReport["notLeast"];
}

/** The fields of a result before anything is checked, in the order of the JSON report. */
export const EMPTY_CHECK_RESULT = {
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
} satisfies InstanceResult;

/** The result of a check that ends before it has explored a state: every property is unknown. */
export const unexploredResult = (
  instance: Instance,
  properties: readonly CheckedProperty[],
): InstanceResult => ({
  ...EMPTY_CHECK_RESULT,
  verdict: "budget-exceeded",
  properties: properties.map(({ name, definition }) => ({
    name,
    kind: definition.kind,
    status: "unknown",
    depth: null,
  })),
  rules: unfiredRules(instance),
});

export const isCompleteWithoutViolation = ({ verdict }: InstanceResult): boolean =>
  verdict === "holds-within-bounds" || verdict === "vacuous";

export const statusIn = (
  { properties }: Pick<InstanceResult, "properties">,
  name: string,
): PropertyReport["status"] | undefined =>
  properties.find((report) => report.name === name)?.status;

/**
 * Returns the names of the `sometimes` properties that a vacuous result reports as never met,
 * although `wider`, the result of a search with more runs, meets them.
 */
export const witnessesMissedBy = (
  { verdict, properties }: InstanceResult,
  wider: Pick<InstanceResult, "properties">,
): readonly string[] => {
  if (verdict !== "vacuous") return [];
  return properties
    .filter(({ name, status }) => status === "not-met" && statusIn(wider, name) === "met")
    .map(({ name }) => name);
};
