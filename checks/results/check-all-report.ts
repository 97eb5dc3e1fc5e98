/** The public result types of `checkAll` and `check --all`. Scripts rely on these JSON fields. */
import type { CheckReport, RuleReport, Verdict } from "./report.ts";

/** The verdict that theory predicts for a number of nodes and of Byzantine traitors. */
export type Prediction = "holds-within-bounds" | "violated" | "n/a";

/** What `check --all --cache` adds to a result. */
export interface CacheMarks {
  /** Set if the result is from the cache. Its time and memory are those of the original check. */
  readonly cached?: true;
  /** Why the result was not stored in the cache. */
  readonly notCached?: string;
}

/** The report for one scenario or bug, compared with the result that the model expects. */
export interface CheckResult extends CheckReport, CacheMarks {
  /** The verdict that the model expects for this scenario or bug. */
  readonly expected: Verdict;
  /** Peak resident memory of the process during the check, in bytes. */
  readonly memory?: number;
  /** Whether the result matches the model's expectation. */
  readonly ok: boolean;
  /** Differences between the actual and the expected result, one line each. */
  readonly differences: readonly string[];
  /**
   * The verdict that theory predicts; null if there is no prediction, absent if the numbers of
   * nodes and traitors are not varied.
   */
  readonly predicted?: Prediction | null;
  /**
   * Which of the model's rules fired. A rule that fires in no scenario of the test run or shard
   * also has its location in `source`.
   */
  readonly rules: readonly (RuleReport & { readonly source?: string })[];
}

/** A rule that fires in none of the scenarios of its model. */
export interface SilentRule {
  readonly rule: string;
  /** The rule's source location; null if unknown. */
  readonly source: string | null;
}

/** A scenario or bug that was skipped because it is marked `nightly`. */
export interface NightlyCheck extends Pick<CheckReport, "model" | "module" | "scenario" | "bug"> {
  /** The command line that runs this check; absent in the report of `checkAll`. */
  readonly command?: string;
}

/** One part of a test run that is split across machines. */
export interface Shard {
  /** The one-based index of the shard. */
  readonly index: number;
  /** The total number of shards. */
  readonly count: number;
  /** The number of checks in all shards. */
  readonly checks: number;
  /** The names of the models in all shards. */
  readonly models: readonly string[];
  /** The names of the checks in all shards, in order. */
  readonly labels?: readonly string[];
}

/** A measured count, such as the number of states, that differs from the model's expected value. */
export interface ChangedCount {
  readonly of: "scenarios" | "bugs";
  /** The name of the scenario or bug. */
  readonly name: string;
  /** The name of the count that changed, such as `states`. */
  readonly figure: string;
  /** The count that the model expected. */
  readonly from: number;
  /** The count that was measured. */
  readonly to: number;
}

/** The result of checking all scenarios and bugs of one or more models. */
export interface CheckAllReport {
  /** The version of the JSON format. */
  readonly version: 1;
  /** The shard that this report covers; absent if the run was not sharded. */
  readonly shard?: Shard;
  /** Whether a signal interrupted the run, in which case results may be missing. */
  readonly interrupted?: boolean;
  /** The nightly-only checks that were skipped, across all shards; absent if there are none. */
  readonly nightly?: readonly NightlyCheck[];
  /** One result per check, sorted by model, with each model's scenarios before its bugs. */
  readonly results: readonly CheckResult[];
  /**
   * The expected counts that `--update` rewrote; `line` is null if one was not found in the file.
   */
  readonly updated?: readonly (ChangedCount & {
    readonly file: string;
    readonly line: number | null;
  })[];
}
