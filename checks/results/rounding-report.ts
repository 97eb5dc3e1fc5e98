/**
 * The part of a proof's report that compares two readings of `/` in thresholds. The prover divides
 * exactly and rounds a threshold up, but an implementation may use integer division: at n = 4,
 * `2n/3` is then 2 instead of 3.
 */
import { Schema as S } from "../../models/language/schema.ts";
import { count, type Decoded, described, optional, recordOf, struct, Text } from "./fields.ts";

const differenceFields = {
  threshold: described(Text, "The threshold whose value differs; null for the condition."),
  /** The number of nodes in the smallest system for which exact and integer division disagree. */
  n: count,
  t: count,
  values: described(
    S.NullOr(S.Struct({ exact: S.Int, integer: S.Int })),
    "The threshold in each reading. Null for the condition, which only integer division satisfies here.",
  ),
};
/** A threshold or condition whose value differs between exact division and integer division. */
export interface RoundingDifference extends Decoded<typeof differenceFields> {}

const readingFields = {
  thresholds: described(recordOf(S.String), "The formula of each threshold that differs."),
  condition: described(Text, "The condition, if it differs."),
  verdict: S.Literal("proved", "lemma-holds", "violated", "vacuous", "unknown"),
  violations: described(
    S.Array(S.Struct({ name: S.String, n: count, t: count })),
    "Each violated property or claim, with a size that violates it. It may be listed again with t >= 1.",
  ),
  bound: described(Text, "The condition that bounds --for-all has derived."),
  reason: described(Text, "Why something is unknown, or a violation was not replayed."),
};
/** The formulas and the result of a proof under one meaning of `/`: exact or integer division. */
export interface RoundingReading extends Decoded<typeof readingFields> {}
const ReadingSchema = struct<RoundingReading>(readingFields, "Reading");

const readingsFields = {
  differences: S.Array(struct<RoundingDifference>(differenceFields)),
  /**
   * The result if division is exact and thresholds are rounded up. This reading determines the
   * verdict of the report.
   */
  exact: ReadingSchema,
  /**
   * The result if `/` is integer division, as in Go or Rust. Its formulas show the rounding as
   * `floor` or `trunc`.
   */
  integer: ReadingSchema,
};
export interface Readings extends Decoded<typeof readingsFields> {}

export const roundingFields = {
  rounding: optional(
    struct<Readings>(readingsFields, "Readings"),
    "Both readings of the formulas, if integer division would give other values. The verdict is that of exact.",
  ),
};
