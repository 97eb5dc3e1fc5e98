/** Input and output types of the search for counterexamples. */
import type { Watching } from "../../engine/search/search.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import type { CheckOptions, CheckReport, Counterexample } from "../../results/report.ts";

export interface FoundViolation {
  readonly property: CheckedProperty;
  readonly counterexample: Counterexample;
  /** Further counterexamples, each with a different causal order of events. */
  readonly others: readonly Counterexample[];
  readonly notLeast: CheckReport["notLeast"];
}

export interface CounterexampleRequest {
  /** The number of causally distinct counterexamples to find. */
  readonly count: number;
  readonly watching: Watching & Pick<CheckOptions, "from">;
}
