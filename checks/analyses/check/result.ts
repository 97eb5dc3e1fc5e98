/**
 * The result of checking one scenario of a model, whether by a search of all states, by composition
 * or by abstraction.
 */
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import { UNSTOPPED } from "../../results/constants.ts";
import type {
  CheckReport,
  Counterexample,
  PropertyReport,
  ReportSubject,
} from "../../results/report.ts";
import type { ModelWarning } from "../../results/warnings.ts";
import { unfiredRules } from "./coverage.ts";
import type { Ledger } from "./evidence/ledger.ts";
import { decideVerdict, propertyReportsOf, vacuityReasonsOf } from "./evidence/verdict.ts";
import type { CheckQuestion } from "./options.ts";

/**
 * A verdict with its counts, traces and caveats: a report without the fields that identify the
 * model. The JSON report prints optional fields in the order in which the code sets them on this
 * object, except that the lists of assumptions come last.
 */
export interface InstanceResult extends ResultFields, Pick<CheckReport, LedgerView> {
  /** The source of `verdict`, `properties` and `vacuity`, and of the report's assumptions. */
  readonly ledger: Ledger;
}

type LedgerView = "verdict" | "properties" | "vacuity";

/** The fields of a report that a method may set. None of them can make the report a pass. */
type ResultFields = Omit<
  CheckReport,
  | keyof ReportSubject
  | LedgerView
  | "module"
  | "fastest"
  | "assumptions"
  | "holdingAssumptions"
  | "assumed"
  | "warnings"
  | "warned"
> & { readonly warnings: readonly ModelWarning[] };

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
} satisfies Omit<InstanceResult, "ledger">;

/** Builds a result from a method's evidence, and from its counts and traces. */
export const resultOfLedger = (
  ledger: Ledger,
  { instance, properties }: CheckQuestion,
  fields: Partial<ResultFields>,
): InstanceResult => ({
  ...EMPTY_CHECK_RESULT,
  rules: unfiredRules(instance),
  ...fields,
  verdict: decideVerdict(ledger),
  properties: propertyReportsOf(ledger, properties),
  vacuity: vacuityReasonsOf(ledger),
  ledger,
});

/** Withdraws the verdict of a result whose verification was interrupted. */
export const asInterrupted = (result: InstanceResult): InstanceResult => {
  const ledger = result.ledger.reopen("validity");
  return { ...result, ledger, verdict: decideVerdict(ledger), stopped: "interrupt" };
};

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
