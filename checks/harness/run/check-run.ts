/** Checks the history of a finished run, and decides its verdict. */
import { counted } from "../../base/counted.ts";
import { readTransactionRecords } from "../../histories/formats/read-events.ts";
import { defaultGuarantee } from "../../histories/invariants/check-invariants.ts";
import { checkHistory } from "../../histories/linearizability/check-history.ts";
import { LimitedCheck } from "../../histories/transactions/limited-check.ts";
import { operationOf, type Recorder } from "./recorder.ts";
import type { RunReport } from "./report.ts";
import { statisticsOf } from "./statistics.ts";
import type { Workload } from "./workload.ts";

export interface CheckRunOptions {
  readonly workload: Workload;
  /** The fraction of calls that must succeed. */
  readonly availability?: number | undefined;
  /** The time limit of the checker, in seconds. Default: 60. */
  readonly checkSeconds?: number | undefined;
}

type Checked = Pick<RunReport, "history" | "transactions" | "conflict">;

/** @param unfinished why the run cannot pass, even if its history is valid. */
export const checkRun = async (
  recorder: Recorder,
  options: CheckRunOptions,
  unfinished: readonly string[],
): Promise<Omit<RunReport, "version" | "workload" | "bounds" | "faults" | "warnings">> => {
  const statistics = statisticsOf(recorder.calls);
  const { ok, failed, unknown, byKind } = statistics.calls;
  const total = ok + failed + unknown;
  const availability = {
    actual: total === 0 ? 0 : ok / total,
    required: options.availability ?? null,
  };
  const checked = ok === 0 ? UNCHECKED : await checkCalls(recorder, options);
  const unavailable =
    ok > 0 && availability.actual < (availability.required ?? 0)
      ? [`only ${ok} of ${counted(total, "call")} succeeded: less than the required availability`]
      : [];
  const vacuous =
    ok === 0
      ? [total === 0 ? "no call was made" : "no call succeeded"]
      : Object.entries(byKind).flatMap(([kind, counts]) =>
          counts.ok === 0 ? [`no ${kind} succeeded`] : [],
        );
  if (vacuous.length === 0 && checked.history?.verdict === "vacuous")
    vacuous.push(checked.history.reason!);
  const reasonFor = (wanted: string): readonly string[] =>
    checked.transactions
      .flatMap(({ verdict, reason }) => (verdict === wanted ? reason! : []))
      .slice(0, 1);
  const incomplete = [...unfinished, ...reasonFor("unknown")];
  if (vacuous.length === 0) vacuous.push(...reasonFor("vacuous"));
  const verdicts = [
    ["violated", checked.conflict.length > 0 || unavailable.length > 0],
    ["budget-exceeded", unfinished.includes(INTERRUPTED)],
    ["vacuous", vacuous.length > 0],
    ["budget-exceeded", incomplete.length > 0 || checked.history?.verdict === "unknown"],
  ] as const;
  return {
    verdict: verdicts.find(([, applies]) => applies)?.[0] ?? "nothing-found",
    reasons: [...unavailable, ...vacuous, ...incomplete],
    ...statistics,
    availability,
    ...checked,
  };
};

export const INTERRUPTED = "the run was interrupted";

const UNCHECKED: Checked = { history: null, transactions: [], conflict: [] };

const checkCalls = async (
  recorder: Recorder,
  { workload: { check }, checkSeconds = 60 }: CheckRunOptions,
): Promise<Checked> => {
  if (!("levels" in check)) {
    const failed = recorder.calls.map(operationOf).filter(({ isFailed }) => isFailed);
    const { guarantee = defaultGuarantee(check.object) } = check;
    const options = { ...check, failed, marksFinalReads: true, seconds: checkSeconds };
    const result = await checkHistory(recorder.operations(), options);
    const conflict = (result.conflict ?? []).map(({ start }) => start);
    return { ...UNCHECKED, history: { ...check, guarantee, ...result }, conflict };
  }
  const limited = new LimitedCheck({ seconds: checkSeconds });
  await limited.read((consume) => readTransactionRecords(recorder.history(), consume));
  await limited.analyse();
  const reports = check.levels.map((level) => limited.reportFor(level));
  const violated = reports.find(({ isExcluded }) => isExcluded);
  const ends = new Set(violated?.anomalies[0]!.transactions.map(({ operation }) => operation));
  const calls = recorder.calls.filter(({ start, end }) => ends.has(end ?? start));
  return { ...UNCHECKED, transactions: reports, conflict: calls.map(({ start }) => start) };
};
