/** The result of checking a history of transactions against one isolation level. */
import { Schema as S } from "@effect/schema";
import {
  recordOf,
  count,
  type Decoded,
  described,
  optional,
  struct,
  Text,
  Texts,
} from "./fields.ts";
import { ANOMALIES, type AnomalyName, LEVELS } from "./levels.ts";
import { caveatFields } from "./report.ts";

const LevelSchema = S.Literal(...LEVELS).annotations({ identifier: "Level" });

const dependencyFields = {
  kind: S.Literal("ww", "wr", "rw", "process", "real-time"),
  /** The key that causes it; null for process and real-time order. */
  key: Text,
};
/** An edge of a dependency cycle. */
export interface Dependency extends Decoded<typeof dependencyFields> {}

const InvolvedTransaction = S.Struct({
  /** The index of the transaction's completion in the history. */
  operation: described(count, "The index of the outcome: its :index, or else its position from 0."),
  steps: Texts,
});

const anomalyFields = {
  name: S.Literal(...(Object.keys(ANOMALIES) as AnomalyName[])),
  title: S.String,
  /** The weakest isolation level that forbids every anomaly of this kind. Stronger ones do too. */
  excludes: S.propertySignature(LevelSchema).annotations({
    description: "The weakest level that forbids every anomaly of this kind. Stronger ones do too.",
  }),
  /** All levels that forbid this example. */
  forbiddenBy: optional(S.Array(LevelSchema), "All levels that forbid this example."),
  /** The transactions involved in the anomaly, which `why` calls T1, T2 and so on. */
  transactions: described(
    S.Array(InvolvedTransaction),
    "The transactions that `why` calls T1, T2 and so on.",
  ),
  why: Texts,
  /**
   * The edges from T1 to T2, from T2 to T3, and so on back to T1, if the anomaly is a cycle. Further
   * transactions are evidence for its edges.
   */
  cycle: optional(
    S.Array(struct<Dependency>(dependencyFields)),
    "The edges from T1 to T2 and so on back to T1. Further transactions are evidence for them.",
  ),
};
export interface Anomaly extends Decoded<typeof anomalyFields> {}

export const transactionsReportFields = {
  /** The isolation level that was checked. */
  level: S.propertySignature(LevelSchema).annotations({
    description: "The isolation level that was checked.",
  }),
  /** Only `possible` is a pass. `vacuous`: no commit or no read succeeded. `unknown`: a limit was reached. */
  verdict: optional(
    S.Literal("possible", "excluded", "vacuous", "unknown"),
    "Only possible is a pass. vacuous: no commit or no read succeeded. unknown: a limit was reached.",
  ),
  /** Why the history was not checked, or not in full. */
  reason: optional(S.String, "Why the history was not checked, or not in full."),
  /** Whether the history violates the checked isolation level. */
  isExcluded: S.Boolean,
  /**
   * Of the five usual levels and `level`, those that the history does not rule out, weakest first;
   * none if there is a `reason`.
   */
  possible: S.Array(LevelSchema),
  excluded: S.Array(LevelSchema),
  /** The other levels that the history rules out. Checking one of them shows its anomaly. */
  alsoExcluded: optional(
    S.Array(LevelSchema),
    "The other levels that are excluded. `possible` and `excluded` have the five usual ones and `level`.",
  ),
  committed: count,
  aborted: count,
  /** The number of indeterminate transactions, which may or may not have committed. */
  unknown: count,
  /** The records that were skipped, counted by kind. */
  ignored: optional(recordOf(count), "Skipped records, by kind."),
  /** What this history cannot show. */
  notes: optional(Texts, "What this history cannot show."),
  /** What the verdict `possible` rests on, if anything. Each completes "assuming that". */
  assumptions: caveatFields.assumptions,
  /** One example of each kind found: those that exclude `level` first, then by severity. */
  anomalies: described(
    S.Array(struct<Anomaly>(anomalyFields)),
    "One anomaly of each kind: those that exclude `level` first, then by severity.",
  ),
};
export interface TransactionsReport extends Decoded<typeof transactionsReportFields> {}
