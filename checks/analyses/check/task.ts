/** The values that the phases of `check` share: its inputs, its search, and the violation found. */
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import type { SearchLimits } from "../../engine/search/limits.ts";
import type { SearchRunOptions } from "../../engine/search/search.ts";
import type { Instance } from "../../model/instance.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import type { Reduction } from "../../results/constants.ts";
import type { CheckOptions, CheckReport, Counterexample } from "../../results/report.ts";
import type { Lookout } from "./lookout.ts";

/** The fields of a report that the phases so far have set. */
export type PartialReport = Partial<CheckReport>;

/** The inputs of every phase of a check. */
export interface CheckTask {
  readonly instance: Instance;
  readonly properties: readonly CheckedProperty[];
  readonly limits: SearchLimits;
  readonly options: CheckOptions;
}

/** A finished state search. Its statistics are copied, since later phases reuse its caches. */
export interface FinishedSearch {
  readonly search: CheckingSearch;
  readonly counts: Pick<CheckReport, "states" | "initial" | "generated" | "cut" | "depth">;
  readonly coverage: Pick<CheckReport, "vacuity" | "rules" | "coverage">;
  /** Repeats the search with the given reductions disabled; memoised. */
  readonly searchWithout: (reductions: readonly Reduction[]) => Promise<CheckingSearch>;
  /** Looks for liveness violations in searches that are not complete. */
  readonly lookout: Lookout;
}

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
  readonly watching: SearchRunOptions & Pick<CheckOptions, "from">;
}
