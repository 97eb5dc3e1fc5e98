/**
 * Describes the conflict in a test of a real system: the set of client calls that together violate
 * the consistency guarantee. For each call it gives the node and the time, and it lists the faults
 * that were active.
 */
import { grouped, listed } from "../../base/text.ts";
import { explainedCalls } from "../../harness/maelstrom/report.ts";
import type { RecordedCall } from "../../harness/run/recorder.ts";
import type { FaultPeriod } from "../../results/test-report.ts";
import { timelineCaption } from "../histories/history-wording.ts";
import { type ConflictView, timeAxisOf } from "../histories/time-axis.ts";
import { type AnomalyView, anomalyViewOf } from "../transactions/anomaly-view.ts";
import { type AnyRun, escapeAndTruncate, historyOf } from "./run-summary.ts";

export interface RunConflict {
  readonly reason: ConflictView | AnomalyView;
  readonly calls: readonly NamedCall[];
  /** The calls as a table, with its heading in the first row. */
  readonly table: readonly (readonly string[])[];
  /**
   * Describes the faults that were active during or between the conflicting calls, and the last
   * fault before the first call.
   */
  readonly faults: readonly string[];
}

export interface NamedCall extends RecordedCall {
  /** The label of the call in diagrams and tables: `2`, or `T2` for a transaction. */
  readonly name: string;
  readonly isTransaction?: true;
  readonly text: string;
}

export const conflictOf = (run: AnyRun): RunConflict | null => {
  const found = historyConflict(run) ?? transactionConflict(run);
  if (found === null) return null;
  return { ...found, table: tableOf(found.calls), faults: faultsOf(run, found.calls) };
};

type Found = Pick<RunConflict, "reason" | "calls"> | null;

const historyConflict = ({ report, calls }: AnyRun): Found => {
  const history = historyOf(report);
  if (!history?.conflict) return null;

  const maxCalls = explainedCalls(history.conflict.length);
  const axis = timeAxisOf(history.conflict, maxCalls);
  const named = axis.calls.flatMap(({ line, text }, index) => {
    const call = calls.find(({ start }) => start + 1 === line);
    return call === undefined ? [] : [{ ...call, name: String(index + 1), text }];
  });
  return { reason: { sentence: timelineCaption(history, maxCalls), axis }, calls: named };
};

const transactionConflict = ({ report, calls }: AnyRun): Found => {
  const [anomaly] = report.transactions.find(({ isExcluded }) => isExcluded)?.anomalies ?? [];
  if (anomaly === undefined) return null;

  const reason = anomalyViewOf(anomaly);
  const named = [...reason.cycle, ...reason.others].flatMap(({ name, operation }) => {
    const call = calls.find(({ start, end }) => (end ?? start) === operation);
    const text = call?.completion?.outcome === "ok" ? "committed" : "transaction";
    return call === undefined ? [] : [{ ...call, name, text, isTransaction: true as const }];
  });
  return { reason, calls: named };
};

/** Formats a time since the start of the run as seconds with three decimals: 1500 is `1.500`. */
export const clockText = (ms: number): string => (ms / 1000).toFixed(3);

export const periodText = (from: number, to: number | null): string =>
  `${clockText(from)} ${to === null ? "s onwards" : `to ${clockText(to)} s`}`;

const tableOf = (calls: readonly NamedCall[]): RunConflict["table"] => {
  const hasNodes = calls.some(({ node }) => node !== null);
  const rows = calls.map((call) => [
    call.name,
    escapeAndTruncate(call.client, 20),
    ...(hasNodes ? [escapeAndTruncate(call.node ?? "", 30)] : []),
    periodText(call.invokedAt, call.completedAt),
    call.text + remarkOn(call),
  ]);
  return [["", "client", ...(hasNodes ? ["node"] : []), "time", "call"], ...rows];
};

const remarkOn = ({ completion, isFinal }: RecordedCall): string => {
  if (completion === null) return " (no response)";
  if (completion.outcome === "ok") return isFinal ? " (final read)" : "";
  return ` (${completion.outcome}: ${escapeAndTruncate(completion.error, 40)})`;
};

export const faultText = ({ name, description }: FaultPeriod): string =>
  escapeAndTruncate(`${name} ${description}`.trimEnd(), 200);

const MAX_FAULTS = 6;

const faultsOf = ({ report }: AnyRun, conflict: readonly NamedCall[]): readonly string[] => {
  if (conflict.length === 0 || report.bounds.faults.length === 0) return [];

  const calls = conflict.toSorted((a, b) => a.start - b.start);
  const end = Math.max(...calls.map(({ completedAt }) => completedAt ?? Infinity));
  const begun = report.faults.filter(({ from }) => from <= end);
  if (begun.length === 0) return ["none until the end of these calls"];

  const first = begun.findLastIndex(({ from }) => from <= calls[0]!.invokedAt);
  const near = begun.slice(Math.max(0, first));

  // At most `MAX_FAULTS` faults are listed. Prefer those that were active during a conflicting
  // call.
  const rankOf = (fault: FaultPeriod): number => Number(callsDuring(fault, calls).length === 0);
  const kept = near.toSorted((a, b) => rankOf(a) - rankOf(b)).slice(0, MAX_FAULTS);
  const lines = kept
    .toSorted((a, b) => a.from - b.from)
    .map(
      (fault) =>
        `${relationOf(fault, calls)}, ${periodText(fault.from, fault.to)}: ${faultText(fault)}`,
    );
  const more = near.length - MAX_FAULTS;
  return more > 0 ? [...lines, `and ${grouped(more)} more in that time`] : lines;
};

const callsDuring = (
  { from, to }: FaultPeriod,
  calls: readonly NamedCall[],
): readonly NamedCall[] =>
  calls.filter((call) => call.invokedAt <= to && (call.completedAt ?? to) >= from);

/**
 * Says when a fault happened relative to the calls: `during call 2`, `between calls 1 and 2`.
 * @param calls must be sorted by invocation time.
 */
const relationOf = (fault: FaultPeriod, calls: readonly NamedCall[]): string => {
  const during = callsDuring(fault, calls);
  if (during.length === calls.length && calls.length > 1) return "during all these calls";
  if (during.length > 0) return `during ${namesOf(during)}`;

  const next = calls.findIndex(({ invokedAt }) => invokedAt > fault.to);
  return next === 0
    ? `before ${namesOf([calls[0]!])}`
    : `between ${namesOf(calls.slice(next - 1, next + 1))}`;
};

const namesOf = (calls: readonly NamedCall[]): string => {
  const names = listed(calls.map(({ name }) => name));
  return calls[0]?.isTransaction ? names : `${calls.length === 1 ? "call" : "calls"} ${names}`;
};
