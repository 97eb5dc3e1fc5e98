/**
 * The public result types of `bounds`, which tabulates verdicts by parameter values. Scripts rely
 * on these JSON fields.
 */
import { Schema as S } from "../../models/language/schema.ts";
import { PredictionSchema } from "./check-all-report.ts";
import {
  count,
  type Decoded,
  described,
  Finite,
  JsonValue,
  NonNegative,
  optional,
  recordOf,
  struct,
  Text,
  Texts,
} from "./fields.ts";
import { SampledParts } from "./prove-report.ts";
import { caveatFields, MethodSchema, RefusedSchema, Unchecked } from "./report.ts";

const cellFields = {
  nodes: count,
  traitors: count,
  parameters: recordOf(JsonValue),
  /**
   * The check's verdict; `n/a` if fewer than two nodes are correct, or the parameters are invalid.
   */
  verdict: S.Literal("holds-within-bounds", "violated", "budget-exceeded", "vacuous", "n/a"),
  /** Unverified assumptions on which the verdict depends. */
  assumptions: caveatFields.assumptions,
  /**
   * The functions of the model that were only tested at a few sizes, because the prover could not
   * analyse them. Set only if the solver found no violation, which is then not a proof.
   */
  sampled: SampledParts,
  /**
   * The properties that a passing check skipped, because their kind cannot be checked in a model
   * with synchronous rounds.
   */
  unchecked: Unchecked,
  /** Set if the verdict is `n/a` because a role has fewer nodes than traitors. */
  surplus: optional(
    S.Literal(true),
    "The verdict is n/a because a role has fewer nodes than traitors.",
  ),
  /**
   * Set if the check was interrupted: its verdict is unknown, or its counterexample may not be
   * minimal.
   */
  interrupted: optional(
    S.Literal(true),
    "The check was interrupted: the verdict is unknown, or the trace may not be minimal.",
  ),
  /** Why the verdict is unknown. Absent if the only reason is that the search reached a limit. */
  reason: optional(S.String, "Why the verdict is unknown."),
  /** The verdict that theory predicts; null if the model has no prediction. */
  expected: described(
    S.NullOr(PredictionSchema),
    "Verdict that theory predicts; null if the model has no prediction.",
  ),
  /** The checking method used; null if no check was run. */
  method: described(S.NullOr(MethodSchema), "Checking method; null if the cell was not checked."),
  /** The number of distinct states explored. */
  states: count,
  seconds: NonNegative,
  /** The number of lies (Byzantine messages) in the counterexample; null if there is none. */
  lies: S.NullOr(count),
  /** The length of the counterexample; null if there is none. */
  length: S.NullOr(count),
  /** The violated property; null if there is none. */
  property: Text,
  /**
   * The number of Byzantine adversary strategies; null if there are no traitors, or if it is
   * unbounded.
   */
  strategies: S.NullOr(NonNegative),
  /**
   * Metrics that the model computes from these parameters, by name. Absent if it defines none, or
   * if the parameters are invalid.
   */
  figures: optional(
    recordOf(Finite),
    "Metrics that the model computes from these parameters, by name; absent if none.",
  ),
};
/**
 * One cell of the `bounds` table: the result for a number of nodes and of Byzantine traitors.
 * @category Fault tolerance and proofs
 */
export interface Cell extends Decoded<typeof cellFields> {}

export const boundsReportFields = {
  /** The version of the JSON format. */
  version: S.Literal(1),
  model: S.String,
  /** The name of the injected bug; null if there is none. */
  bug: Text,
  /**
   * The parameters that the table of verdicts varies, the last one across its columns. Default: the
   * numbers of nodes and of Byzantine nodes.
   */
  axes: optional(Texts, "Parameters that vary across the grid. Default: nodes and traitors."),
  /** One result per combination of parameter values, sorted by those values. */
  cells: described(
    S.Array(struct<Cell>(cellFields, "Cell")),
    "One result for each combination of axis values, sorted by these values.",
  ),
  /** The rules that fire in no cell, if all cells were searched. Absent if there are none. */
  unfired: optional(Texts, "Rules that fire in no cell."),
  /** The caveats of any cell that keep the table from passing. Absent if there are none. */
  refused: RefusedSchema,
};
/**
 * The result of `bounds`: a table of verdicts by parameter values.
 * @category Fault tolerance and proofs
 */
export interface BoundsReport extends Decoded<typeof boundsReportFields> {}
