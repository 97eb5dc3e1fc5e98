/** The result of checking a history of transactions against one isolation level. */
import { counted } from "../../base/text.ts";
import type { Consumed, Ignored } from "../formats/event.ts";
import { assumptionsOfReading } from "../linearizability/history.ts";
import { type Dependency, type TxnFinding, type TxnFindings, forbiddenBy } from "./finding.ts";
import { type TxnHistory, MISSING } from "./history.ts";
import {
  ANOMALIES,
  type AnomalyName,
  type Level,
  LEVELS,
  strengthOf,
  USUAL_LEVELS,
} from "./levels.ts";

export const VERDICTS = ["possible", "excluded", "vacuous", "unknown"] as const;

export interface TransactionsReport {
  /** The isolation level that was checked. */
  readonly level: Level;
  /** Only `possible` is a pass. `vacuous`: no commit or no read succeeded. `unknown`: a limit was reached. */
  readonly verdict?: (typeof VERDICTS)[number];
  /** Why the history was not checked, or not in full. */
  readonly reason?: string;
  /** Whether the history violates the checked isolation level. */
  readonly isExcluded: boolean;
  /**
   * Of the five usual levels and `level`, those that the history does not rule out, weakest first;
   * none if there is a `reason`.
   */
  readonly possible: readonly Level[];
  readonly excluded: readonly Level[];
  /** The other levels that the history rules out. Checking one of them shows its anomaly. */
  readonly alsoExcluded?: readonly Level[];
  readonly committed: number;
  readonly aborted: number;
  /** The number of indeterminate transactions, which may or may not have committed. */
  readonly unknown: number;
  /** The records that were skipped, counted by kind. */
  readonly ignored?: Ignored;
  /** What this history cannot show. */
  readonly notes?: readonly string[];
  /** What the verdict `possible` rests on, if anything. Each completes "assuming that". */
  readonly assumptions?: readonly string[];
  /** One example of each kind found: those that exclude `level` first, then by severity. */
  readonly anomalies: readonly Anomaly[];
}

export interface Anomaly {
  readonly name: AnomalyName;
  readonly title: string;
  /** The weakest isolation level that forbids every anomaly of this kind. Stronger ones do too. */
  readonly excludes: Level;
  /** All levels that forbid this example. */
  readonly forbiddenBy?: readonly Level[];
  /** The transactions involved in the anomaly, which `why` calls T1, T2 and so on. */
  readonly transactions: readonly {
    /** The index of the transaction's completion in the history. */
    readonly operation: number;
    readonly steps: readonly string[];
  }[];
  readonly why: readonly string[];
  /**
   * The edges from T1 to T2, from T2 to T3, and so on back to T1, if the anomaly is a cycle. Further
   * transactions are evidence for its edges.
   */
  readonly cycle?: readonly Dependency[];
}

export interface Analysis extends Omit<Consumed<unknown>, "result"> {
  readonly history: TxnHistory;
  readonly findings: TxnFindings;

  /** Why the analysis ended early; null if it is complete. */
  readonly stopped: string | null;
}

export const transactionsReport = (analysis: Analysis, level: Level): TransactionsReport => {
  const { history, findings, ignored, stopped } = analysis;
  const levels = LEVELS.filter((one) => one === level || USUAL_LEVELS.has(one));
  const excluded = levels.filter((one) => findings.excludes(one));
  const alsoExcluded = LEVELS.filter((one) => !levels.includes(one) && findings.excludes(one));
  const isExcluded = excluded.includes(level);
  const reason = stopped ?? vacuityOf(history);
  const undecided = stopped === null ? "vacuous" : "unknown";
  const notes = reason === null ? [...findings.notes, ...gapsOf(history, level)] : [];
  const assumptions =
    reason === null && !isExcluded
      ? [
          ...findings.assumptionsAt(level),
          ...assumptionsOf(history, level),
          ...assumptionsOfReading(analysis),
        ]
      : [];
  const rankOf = (finding: TxnFinding): number => (forbiddenBy(finding).includes(level) ? 0 : 1);
  return {
    level,
    verdict: isExcluded ? "excluded" : reason === null ? "possible" : undecided,
    ...(reason !== null && { reason }),
    isExcluded,
    possible: reason === null ? levels.filter((one) => !excluded.includes(one)) : [],
    excluded,
    ...(alsoExcluded.length > 0 && { alsoExcluded }),
    ...history.counts,
    ...(Object.keys(ignored).length > 0 && { ignored }),
    ...(notes.length > 0 && { notes }),
    ...(assumptions.length > 0 && { assumptions }),
    anomalies: telling(findings.all(), levels)
      .toSorted((one, other) => rankOf(one) - rankOf(other))
      .map((finding) => anomalyOf(finding, history)),
  };
};

/** Omits a cycle through real time or a process unless it is the first to exclude one of the levels. */
const telling = (
  findings: readonly TxnFinding[],
  levels: readonly Level[],
): readonly TxnFinding[] =>
  findings.filter((finding, at) => {
    const known = new Set(findings.slice(0, at).flatMap(forbiddenBy));
    return (
      (finding.name !== "real-time" && finding.name !== "session") ||
      forbiddenBy(finding).some((one) => levels.includes(one) && !known.has(one))
    );
  });

const vacuityOf = ({ counts, hasReads, hasFailedReads, altered }: TxnHistory): string | null => {
  if (counts.committed === 0) return "no transaction committed";
  return !hasReads && (hasFailedReads || altered > 0) ? "no read succeeded" : null;
};

/** What the level demands, and the history does not record. */
const gapsOf = (history: TxnHistory, level: Level): readonly string[] => {
  const [, order] = strengthOf(level);
  const hasProcesses = (): boolean =>
    history.operations.some((_, by) => history.processes.get(by) !== MISSING);
  return [
    !history.hasReads && "no committed transaction has a read, so no anomaly can show",
    history.altered > 0 &&
      `in ${counted(history.altered, "transaction")} the completion has more or fewer steps than ` +
        "the invocation; only those of the completion are checked",
    order === "real-time" &&
      !history.hasInvocations &&
      "this history has no invocations, so real-time order is not checked",
    order === "process" &&
      !hasProcesses() &&
      "this history names no processes, so their order is not checked",
  ].filter((gap) => gap !== false);
};

/** The same as assumptions, also where only some transactions lack an invocation or a process. */
const assumptionsOf = (history: TxnHistory, level: Level): readonly string[] => {
  const [, order] = strengthOf(level);
  const lacks = (column: TxnHistory["starts"]): boolean =>
    history.outcomes.some((outcome, by) => outcome === "committed" && column.get(by) === MISSING);
  return [
    !history.hasReads && "reads would have shown no anomaly (there are none)",
    history.altered > 0 && "the steps that a completion lacks did not take effect",
    order === "real-time" &&
      lacks(history.starts) &&
      "the transactions without an invocation respect real time",
    order === "process" &&
      lacks(history.processes) &&
      "the transactions without a process keep the order of their clients",
  ].filter((assumption) => assumption !== false);
};

const anomalyOf = (finding: TxnFinding, history: TxnHistory): Anomaly => {
  const { name, transactions, why, cycle } = finding;
  return {
    name,
    ...ANOMALIES[name],
    forbiddenBy: forbiddenBy(finding),
    transactions: transactions.map((by) => ({
      operation: history.operations[by]!,
      steps: history.stepTexts(by),
    })),
    why,
    ...(cycle !== undefined && { cycle }),
  };
};
