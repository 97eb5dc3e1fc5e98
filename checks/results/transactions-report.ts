/** The result of checking a history of transactions against one isolation level. */
import { Schema as S } from "../../models/language/schema.ts";
import {
  count,
  type Decoded,
  described,
  optional,
  recordOf,
  struct,
  Text,
  Texts,
} from "./fields.ts";
import { ANOMALIES, type AnomalyName, LEVELS } from "./levels.ts";
import { caveatFields, RefusedSchema } from "./report.ts";

const LevelSchema = S.Literal(...LEVELS).annotations({ identifier: "Level" });

const dependencyFields = {
  kind: S.Literal("ww", "wr", "rw", "process", "real-time"),
  /** The key on which the two transactions conflict; null for process and real-time order. */
  key: Text,
  /** The indices of the `transactions` outside the cycle that prove this edge; absent if none. */
  evidence: optional(
    S.Array(count),
    "The indices of the transactions outside the cycle that prove this edge.",
  ),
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
  /** The weakest isolation level that forbids every anomaly of this kind. */
  excludes: described(
    LevelSchema,
    "The weakest level that forbids every anomaly of this kind. Stronger ones do too.",
  ),
  /** All isolation levels that forbid this particular occurrence of the anomaly. */
  forbiddenBy: optional(S.Array(LevelSchema), "All levels that forbid this example."),
  /** The transactions involved in the anomaly, which `why` calls T1, T2 and so on. */
  transactions: described(
    S.Array(InvolvedTransaction),
    "The transactions that `why` calls T1, T2 and so on.",
  ),
  why: Texts,
  /**
   * If the anomaly is a dependency cycle, its edges: from T1 to T2, from T2 to T3, and so on back
   * to T1. Any entries of `transactions` beyond the cycle are evidence for these edges.
   */
  cycle: optional(
    S.Array(struct<Dependency>(dependencyFields)),
    "The edges from T1 to T2 and so on back to T1. Further transactions are evidence for them.",
  ),
};
/**
 * An occurrence of an isolation anomaly, such as a lost update, with its explanation.
 * @category Histories
 */
export interface Anomaly extends Decoded<typeof anomalyFields> {}

export const transactionsReportFields = {
  /** The isolation level that was checked. */
  level: described(LevelSchema, "The isolation level that was checked."),
  /**
   * Whether the history is consistent with the isolation level (`possible`, the only pass) or
   * violates it (`excluded`). It is `vacuous` if no commit or no read succeeded, and `unknown` if
   * the check reached a limit.
   */
  verdict: optional(
    S.Literal("possible", "excluded", "vacuous", "unknown"),
    "Only possible without `refused` is a pass. vacuous: no commit or no read succeeded. unknown: a limit was reached.",
  ),
  /** Why the history was not checked, or not in full. */
  reason: optional(S.String, "Why the history was not checked, or not in full."),
  /** Whether the history violates the checked isolation level. */
  isExcluded: S.Boolean,
  /**
   * The isolation levels that the history is consistent with, weakest first. Only `level` and the
   * five common levels, from read uncommitted to strict serializable, are listed. Empty if the
   * check was incomplete (see `reason`).
   */
  possible: S.Array(LevelSchema),
  /** The isolation levels that the history violates, among `level` and the five common levels. */
  excluded: S.Array(LevelSchema),
  /**
   * The further isolation levels that the history violates, besides those in `excluded`, which has
   * only `level` and the five common levels. To see the anomaly behind a level listed here, check
   * the history against that level.
   */
  alsoExcluded: optional(
    S.Array(LevelSchema),
    "The other levels that are excluded. `possible` and `excluded` have the five usual ones and `level`.",
  ),
  committed: count,
  aborted: count,
  /** The number of indeterminate transactions, which may or may not have committed. */
  unknown: count,
  /** The number of records in the history file that were skipped, by kind. */
  ignored: optional(recordOf(count), "Skipped records, by kind."),
  /** Notes on the anomalies that this history could not reveal, even if the database had them. */
  notes: optional(Texts, "What this history cannot show."),
  /**
   * Unverified assumptions of the verdict `possible`. Each completes the phrase "assuming that".
   */
  assumptions: caveatFields.assumptions,
  /** The caveats that keep the verdict from passing. Absent if there are none. */
  refused: RefusedSchema,
  /**
   * One example of each kind of anomaly found. The anomalies that violate `level` come first, and
   * the order is otherwise by severity.
   */
  anomalies: described(
    S.Array(struct<Anomaly>(anomalyFields)),
    "One anomaly of each kind: those that exclude `level` first, then by severity.",
  ),
};
/**
 * The result of `transactions`: whether the recorded transactions violate the isolation level, and
 * the anomalies found.
 * @category Histories
 */
export interface TransactionsReport extends Decoded<typeof transactionsReportFields> {}
