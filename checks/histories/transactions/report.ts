/** Reports what the anomalies of a history mean for one isolation level. */
import { counted } from "../../base/text.ts";
import { ANOMALIES, type Level, LEVELS, strengthOf, USUAL_LEVELS } from "../../results/levels.ts";
import type { Anomaly, TransactionsReport } from "../../results/transactions-report.ts";
import type { Consumed } from "../formats/event.ts";
import { assumptionsOfReading } from "../linearizability/history.ts";
import { type TxnFinding, type TxnFindings, forbiddenBy } from "./finding.ts";
import { type TxnHistory, MISSING } from "./history.ts";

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
  const assumptions = reason === null && !isExcluded ? assumptionsOf(analysis, level) : [];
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
const telling = (findings: readonly TxnFinding[], levels: readonly Level[]) =>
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

/** What a pass rests on. The gaps count even if only some transactions have them. */
const assumptionsOf = (analysis: Analysis, level: Level): readonly string[] => {
  const { history, findings } = analysis;
  const [, order] = strengthOf(level);
  const lacks = (column: TxnHistory["starts"]): boolean =>
    history.outcomes.some((outcome, by) => outcome === "committed" && column.get(by) === MISSING);
  return [
    ...findings.assumptionsAt(level),
    !history.hasReads && "reads would have shown no anomaly (there are none)",
    history.altered > 0 && "the steps that a completion lacks did not take effect",
    order === "real-time" &&
      lacks(history.starts) &&
      "the transactions without an invocation respect real time",
    order === "process" &&
      lacks(history.processes) &&
      "the transactions without a process keep the order of their clients",
    ...assumptionsOfReading(analysis),
  ].filter((assumption) => assumption !== false);
};

const anomalyOf = (finding: TxnFinding, history: TxnHistory): Anomaly => {
  const { name, transactions, why, cycle } = finding;
  const [excludes, title] = ANOMALIES[name];
  return {
    name,
    excludes,
    title,
    forbiddenBy: forbiddenBy(finding),
    transactions: transactions.map((by) => ({
      operation: history.operations[by]!,
      steps: history.stepTexts(by),
    })),
    why,
    ...(cycle !== undefined && { cycle }),
  };
};
