/** Types for finding the counterexamples of a violation. */
import type { Watching } from "../../engine/search/search.ts";
import type { Claim } from "../../model/properties/claims.ts";
import type { CheckReport, Counterexample } from "../../results/report.ts";

export interface FoundViolation {
  readonly claim: Claim;
  readonly counterexample: Counterexample;
  /** Further counterexamples, each with a causal shape of its own. */
  readonly others: readonly Counterexample[];
  readonly notLeast: CheckReport["notLeast"];
}

export interface CounterexampleRequest {
  /** The number of counterexamples to find, all of different causal shape. */
  readonly count: number;
  readonly watching: Watching;
}
