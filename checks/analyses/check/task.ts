/** The values that the phases of `check` share: its inputs, and the violation found. */
import type { SearchLimits } from "../../engine/search/limits.ts";
import type { Instance } from "../../model/instance.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import type { CheckOptions, CheckReport, Counterexample } from "../../results/report.ts";

/** The fields of a report that the phases so far have set. */
export type PartialReport = Partial<CheckReport>;

/** What a check is asked. */
export interface CheckQuestion {
  readonly instance: Instance;
  readonly properties: readonly CheckedProperty[];
  readonly options: CheckOptions;
}

/** The inputs of every phase of a check. */
export interface CheckTask extends CheckQuestion {
  readonly limits: SearchLimits;
  /** Checks the selected properties on another instance of the same scenario. */
  readonly recheck: (instance: Instance, options: CheckOptions) => Promise<PartialReport>;
}

export interface FoundViolation {
  readonly property: CheckedProperty;
  readonly counterexample: Counterexample;
  /** Further counterexamples, each with a different causal order of events. */
  readonly others: readonly Counterexample[];
  readonly notLeast: CheckReport["notLeast"];
}
