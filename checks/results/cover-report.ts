/** The public report of `cover`. Scripts rely on these JSON fields. */
import { Schema as S } from "../../models/language/schema.ts";
import { count, type Decoded, described, optional, struct, Text, Texts } from "./fields.ts";
import {
  caveatFields,
  ProblemSchema,
  RefusedSchema,
  stopFields,
  subjectFields,
  VerdictSchema,
} from "./report.ts";
import { CounterexampleSchema } from "./trace.ts";

const targetFields = {
  /**
   * `branch` is one way in which a rule fires, and `fault` a fault of one role or message. `event`
   * is any other step, such as the passing of time.
   */
  kind: S.Literal("branch", "fault", "event"),
  /** Identifies the target, as in `payments.Charge (declined): changes results; sends Declined`. */
  name: described(S.String, "Identifies the target, and describes it for readers."),
  /** The rule of a branch, such as `payments.Charge`; null for other targets. */
  rule: described(Text, "The rule of a branch; null for other targets."),
  /** The label of a branch's outcome; null unless its rule returns `oneOf`. */
  outcome: described(Text, "The label of the outcome; null unless the rule chooses."),
};
/** A kind of step that at least one run should take. */
export interface CoverTarget extends Decoded<typeof targetFields> {}

const coveredFields = {
  ...targetFields,
  /** The file of the first run that takes the step. */
  file: described(S.String, "The file of the first run that covers the target."),
  /** The number of the step in that run, starting at 1. */
  step: described(count, "The number of the step in that run, starting at 1."),
};
/** A target, and where a run covers it. */
export interface CoveredTarget extends Decoded<typeof coveredFields> {}

const uncoveredFields = {
  kind: S.Literal("rule", "fault"),
  /** The rule, or the budget of the fault. */
  name: S.String,
  /** `never` if it cannot happen in the scenario, and `limit` if a limit has left that open. */
  reason: described(
    S.Literal("never", "limit"),
    "never: it cannot happen in the scenario. limit: it was not found before a limit was reached.",
  ),
};
/** A rule of the model, or a fault of the scenario, that is in no run. */
export interface UncoveredTarget extends Decoded<typeof uncoveredFields> {}

export const coverReportFields = {
  ...subjectFields,
  /**
   * `covered` if the check passes, and the runs cover every target that the scenario can reach.
   * The other verdicts are those of `check`. A violated or invalid model has no runs.
   */
  verdict: S.Literal("covered", "violated", "budget-exceeded", "vacuous", "invalid-model"),
  /** The result of the check that precedes the search for runs. */
  check: S.Struct({
    verdict: VerdictSchema,
    /** The violated property, if any. */
    property: Text,
    counterexample: S.NullOr(CounterexampleSchema),
    /** The reasons for the verdict `vacuous`. */
    vacuity: Texts,
    /** The properties that the option `properties` has left out. */
    skipped: described(Texts, "The properties that were not selected, which runs may violate."),
    assumptions: caveatFields.assumptions,
    /** Probable mistakes in the model, which the runs then share. Absent if there are none. */
    warnings: optional(Texts, "Probable mistakes in the model, which the runs then share."),
  }),
  /** The caveats that keep that check from passing. Absent if there are none. */
  refused: RefusedSchema,
  /** The number of states, without reductions, whose steps were examined. */
  states: described(count, "The number of unreduced states whose steps were examined."),
  ...stopFields,
  /** The runs, each with the name of its ITF file and its number of steps. */
  runs: S.Array(S.Struct({ file: S.String, length: count })),
  /** The parts of the model that some run exercises. */
  covered: S.Array(struct<CoveredTarget>(coveredFields)),
  /** The parts of the model that no run exercises. */
  uncovered: S.Array(struct<UncoveredTarget>(uncoveredFields)),
  /** The messages that are never delivered once the model declares them `obsolete`. */
  obsolete: optional(Texts, "Messages that no run delivers once the model declares them obsolete."),
  /** The defect of an invalid model, or a function that did not return; otherwise null. */
  problem: S.NullOr(ProblemSchema),
};
/**
 * Which parts of a model the runs of `cover` exercise and which they miss, as `cover --json` prints
 * it.
 * @category Traces
 */
export interface CoverReport extends Decoded<typeof coverReportFields> {}
