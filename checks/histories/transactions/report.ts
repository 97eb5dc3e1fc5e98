/** Reports what the anomalies of a history mean for one isolation level. */
import { counted, listed } from "../../base/text.ts";
import {
  type HistoryCaveat,
  historyCaveat,
  historyCaveatFields,
} from "../../results/history-caveats.ts";
import {
  ANOMALIES,
  DEFAULT_LEVEL,
  type Level,
  LEVELS,
  strengthOf,
  USUAL_LEVELS,
} from "../../results/levels.ts";
import type { Anomaly, TransactionsReport } from "../../results/transactions-report.ts";
import { NOTATIONS } from "../formats/calls.ts";
import type { Consumed } from "../formats/event.ts";
import { isAboutTime } from "../time-warnings.ts";
import { type TxnFinding, type TxnFindings, forbiddenBy } from "./finding.ts";
import { type TxnHistory, MISSING } from "./history.ts";

export interface Analysis extends Omit<Consumed<unknown>, "result"> {
  readonly history: TxnHistory;
  readonly findings: TxnFindings;
  /** Why the analysis ended early; null if it is complete. */
  readonly stopped: string | null;
}

/** @param statedLevel undefined if the user has stated none. Any anomaly then prevents a pass. */
export const transactionsReport = (
  analysis: Analysis,
  statedLevel: Level | undefined,
  accepts: readonly string[] | undefined,
): TransactionsReport => {
  const { history, findings, ignored, stopped } = analysis;
  const level = statedLevel ?? DEFAULT_LEVEL;
  const levels = LEVELS.filter((candidate) => candidate === level || USUAL_LEVELS.has(candidate));
  const excluded = levels.filter((candidate) => findings.excludes(candidate));
  const alsoExcluded = LEVELS.filter(
    (candidate) => !levels.includes(candidate) && findings.excludes(candidate),
  );
  const isExcluded = excluded.includes(level);

  const reason = stopped ?? vacuityOf(history);
  const undecided = stopped === null ? "vacuous" : "unknown";
  const notes = reason === null ? findings.notes : [];
  const unstated = statedLevel === undefined ? unstatedLevelCaveats(findings) : [];
  const caveats =
    reason === null && !isExcluded ? [...unstated, ...caveatsOf(analysis, level)] : [];
  const rankOf = (finding: TxnFinding): number => (forbiddenBy(finding).includes(level) ? 0 : 1);

  return {
    level,
    verdict: isExcluded ? "excluded" : reason === null ? "possible" : undecided,
    ...(reason !== null && { reason }),
    isExcluded,
    possible: reason === null ? levels.filter((candidate) => !excluded.includes(candidate)) : [],
    excluded,
    ...(alsoExcluded.length > 0 && { alsoExcluded }),
    ...history.counts,
    ...(Object.keys(ignored).length > 0 && { ignored }),
    ...(notes.length > 0 && { notes }),
    ...historyCaveatFields(caveats, accepts),
    anomalies: withoutRedundantCycles(findings.all(), levels)
      .toSorted((left, right) => rankOf(left) - rankOf(right))
      .map((finding) => anomalyOf(finding, history)),
  };
};

/**
 * Drops each `session` or `real-time` anomaly that rules out no further isolation level in
 * `levels`. For example, once a lost update has ruled out serializability, a cycle that only rules
 * out strict serializability adds nothing.
 */
const withoutRedundantCycles = (findings: readonly TxnFinding[], levels: readonly Level[]) =>
  findings.filter((finding, at) => {
    const known = new Set(findings.slice(0, at).flatMap(forbiddenBy));
    return (
      (finding.name !== "real-time" && finding.name !== "session") ||
      forbiddenBy(finding).some((candidate) => levels.includes(candidate) && !known.has(candidate))
    );
  });

const vacuityOf = ({ counts, hasReads, hasFailedReads, altered }: TxnHistory): string | null => {
  if (counts.committed === 0) return "no transaction committed";
  return !hasReads && (hasFailedReads || altered > 0) ? "no read succeeded" : null;
};

/** Names the weakest variant of serializability that the history violates, if there is one. */
const unstatedLevelCaveats = (findings: TxnFindings): readonly HistoryCaveat[] => {
  const violated = LEVELS.find(
    (level) => strengthOf(level)[0] === "serial" && findings.excludes(level),
  );
  return violated === undefined ? [] : [historyCaveat("unstated-level", violated)];
};

/**
 * Lists what a pass at an isolation level assumes because the history does not record it. For
 * example, if even one committed transaction lacks its invocation (or its process), a level that
 * requires real-time (or per-process) order assumes that the transaction respects that order.
 */
const caveatsOf = (analysis: Analysis, level: Level): readonly HistoryCaveat[] => {
  const { history, findings, ignored, warnings } = analysis;
  const skipped = Object.keys(ignored).filter((noun) => noun.endsWith(" call"));
  const skippedCaveats = [...Map.groupBy(skipped, kindOfSkipped)].map(([kind, nouns]) =>
    historyCaveat(kind, listed(nouns.map((noun) => counted(ignored[noun]!, noun)))),
  );
  const [, order] = strengthOf(level);
  const lacks = (column: TxnHistory["starts"]): boolean =>
    history.outcomes.some((outcome, txn) => outcome === "committed" && column.get(txn) === MISSING);
  return [
    ...findings.caveatsAt(level),
    !history.hasReads && historyCaveat("no-reads"),
    history.hasReads && !showsWrites(analysis) && historyCaveat("no-writes"),
    ...skippedCaveats,
    history.altered > 0 && historyCaveat("altered-steps"),
    order === "real-time" && lacks(history.starts) && historyCaveat("no-invocations"),
    order === "process" && lacks(history.processes) && historyCaveat("no-processes"),
    ...warnings
      .filter((warning) => order === "real-time" || !isAboutTime(warning))
      .map((warning) => historyCaveat("file-guess", warning)),
  ].filter((caveat) => caveat !== false);
};

/**
 * Classifies the caveat about a skipped call: one such as `read` or `append` may show an anomaly,
 * whereas one such as `init` cannot.
 */
const kindOfSkipped = (noun: string) =>
  NOTATIONS.has(noun.replaceAll(/"| call$/g, "")) ? "unchecked-calls" : "skipped-calls";

/**
 * Whether the reads show that writes take effect. Write skew without any worse anomaly counts too:
 * its reads miss only writes that they may miss, whereas a database that forgets writes loses updates.
 */
const showsWrites = ({ history, findings }: Analysis): boolean =>
  history.readsAnothersWrite() ||
  (findings.excludes("serializable") && !findings.excludes("snapshot-isolation"));

const anomalyOf = (finding: TxnFinding, history: TxnHistory): Anomaly => {
  const { name, transactions, why, cycle } = finding;
  const [excludes, title] = ANOMALIES[name];
  return {
    name,
    excludes,
    title,
    forbiddenBy: forbiddenBy(finding),
    transactions: transactions.map((txn) => ({
      operation: history.operations[txn]!,
      steps: history.stepTexts(txn),
    })),
    why,
    ...(cycle !== undefined && { cycle }),
  };
};
