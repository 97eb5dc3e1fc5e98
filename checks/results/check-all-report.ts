/** The public result types of `checkAll` and `check --all`. Scripts rely on these JSON fields. */
import { Schema as S } from "../../models/language/schema.ts";
import { count, type Decoded, described, optional, struct, Text, Texts } from "./fields.ts";
import {
  type CheckReport,
  reportFields,
  ruleFields,
  type RuleReport,
  VerdictSchema,
} from "./report.ts";

/** A rule that fires in none of the scenarios of its model. */
export interface SilentRule {
  readonly rule: string;
  /** The rule's source location; null if unknown. */
  readonly source: string | null;
}

/** The verdict that theory predicts for a number of nodes and of Byzantine traitors. */
export const PredictionSchema = S.Literal("holds-within-bounds", "violated", "n/a");

const module = optional(
  S.String,
  "Path of the model file, relative to the working directory, with #NAME for a named export; absent for catalogue models.",
);

const shardFields = {
  /** The one-based index of the shard. */
  index: described(count, "Index of this shard, starting at 1."),
  /** The total number of shards. */
  count: described(count, "Total number of shards."),
  /** The number of checks in all shards. */
  checks: described(count, "Number of checks in all shards."),
  /** The names of the models in all shards. */
  models: described(Texts, "Names of the models in all shards."),
  /** The names of the checks in all shards, in order. */
  labels: optional(Texts, "Names of the checks in all shards, in the order of an unsharded run."),
  /** For each model, a hash of its file and all that it imports; empty for a catalogue model. */
  sources: optional(Texts, "For each model, a hash of its file and all that it imports."),
};
/**
 * One part of a test run that is split across machines.
 * @category Checking a model
 */
export interface Shard extends Decoded<typeof shardFields> {}

const nightlyCheckFields = {
  model: S.String,
  module,
  scenario: S.String,
  bug: Text,
  /** The command line that runs this check; absent in the report of `checkAll`. */
  command: optional(S.String, "Command line that runs this check."),
};
/** A scenario or bug that was skipped because it is marked `nightly`. */
export interface NightlyCheck
  extends
    Pick<CheckReport, "model" | "module" | "scenario" | "bug">,
    Decoded<typeof nightlyCheckFields> {}

const notRunFields = {
  /** The file, or the export as `FILE#NAME`; for a catalogue model, its name. */
  module: described(S.String, "The file or folder, or an export as FILE#NAME."),
  /** Why it was not run, and what to do; the text follows the value of `module`. */
  reason: described(S.String, "Why it was not run, and what to do."),
};
/** A model or check that was found but not run. It keeps the whole run from passing. */
export interface NotRun extends Decoded<typeof notRunFields> {}

const checkResultFields = {
  ...reportFields,
  /**
   * For each of the model's rules, whether it fired in this check. `source`, the rule's location,
   * is set only if the rule fired in no scenario of the whole test run or shard.
   */
  rules: S.Array(
    struct<RuleReport & { readonly source?: string; readonly firesLater?: true }>({
      ...ruleFields,
      firesLater: optional(
        S.Literal(true),
        "Set if the rule fires in no check, but would if this one went on beyond its violation, or does in a random run of a scenario with lemmas.",
      ),
      source: optional(
        S.String,
        "Source location of the rule, if it fires in no scenario of the run or shard.",
      ),
    }),
  ),
  module,
  /** The verdict that the model expects for this scenario or bug. */
  expected: VerdictSchema,
  /** Peak resident memory of the process during the check, in bytes. */
  memory: optional(count, "Peak memory of the process during the check, in bytes."),
  /** Whether the result matches the model's expectation, and no caveat has refused it. */
  ok: S.Boolean,
  /** Differences between the actual and the expected result, one line each. */
  differences: Texts,
  /**
   * The verdict that the model's `predicts` function gives for the scenario's numbers of nodes and
   * traitors; null if it gives none. Absent for a bug, and for a model without the parameters
   * `nodes` and `traitors`.
   */
  predicted: optional(
    S.NullOr(PredictionSchema),
    "Verdict that theory predicts for the scenario's nodes and traitors; null if none.",
  ),
  /** Set if the result is from the cache. Its time and memory are those of the original check. */
  cached: optional(
    S.Literal(true),
    "Set if the result is from --cache; time and memory are the original ones.",
  ),
  /** Why the result was not stored in the cache. */
  notCached: optional(S.String, "With --cache: why the result was not stored."),
};
/**
 * The report for one scenario or bug, compared with the result that the model expects.
 * @category Checking a model
 */
export interface CheckResult
  extends Omit<CheckReport, "rules">, Decoded<typeof checkResultFields> {}

/** The fields of a result that say whether it came from the cache, or why it was not cached. */
export type CacheMarks = Pick<CheckResult, "cached" | "notCached">;

const changedCountFields = {
  of: S.Literal("scenarios", "bugs"),
  /** The name of the scenario or bug. */
  name: S.String,
  /** The name of the count that changed, such as `states`. */
  figure: S.String,
  /** The count that the model expected. */
  from: count,
  /** The count that was measured. */
  to: count,
};
/** A measured count, such as the number of states, that differs from the model's expected value. */
export interface ChangedCount extends Decoded<typeof changedCountFields> {}

const UpdatedCount = S.Struct({
  file: S.String,
  line: described(
    S.NullOr(count),
    "Line of the pinned count; null if it is not a number literal, and was not rewritten.",
  ),
  ...changedCountFields,
});

export const checkAllReportFields = {
  /** The version of the JSON format. */
  version: S.Literal(1),
  /** The shard that this report covers; absent if the run was not sharded. */
  shard: optional(
    struct<Shard>(shardFields),
    "Set with --shard. Rules that never fire are reported by merge, not by a shard.",
  ),
  /** Whether a signal interrupted the run, in which case results may be missing. */
  interrupted: optional(S.Boolean, "Whether the run was interrupted; checks may then be missing."),
  /** Set if the checks were run with the option `strict`. */
  strict: optional(S.Literal(true), "Set if the checks were run with --strict."),
  /** The models that were found but not run; absent if there are none. */
  notRun: optional(
    S.Array(struct<NotRun>(notRunFields)),
    "Models that were found but not run. With any of them, the run does not pass.",
  ),
  /** The nightly-only checks that were skipped, across all shards; absent if there are none. */
  nightly: optional(
    S.Array(struct<NightlyCheck>(nightlyCheckFields)),
    "Scenarios and bugs of all shards that were skipped because --nightly was not given.",
  ),
  /** One result per check, sorted by model, with each model's scenarios before its bugs. */
  results: S.Array(struct<CheckResult>(checkResultFields)),
  /**
   * The expected counts that `--update` found to be out of date. `line` is where the model's file
   * was rewritten, or null if the count is not a number literal there.
   */
  updated: optional(S.Array(UpdatedCount), "With --update: the pinned counts that have changed."),
};
/**
 * The result of checking all scenarios and bugs of one or more models.
 * @category Checking a model
 */
export interface CheckAllReport extends Decoded<typeof checkAllReportFields> {}
