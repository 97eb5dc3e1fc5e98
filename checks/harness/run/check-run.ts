/** Checks the history of a finished run, and decides its verdict, with that of the nodes' logs. */
import { UsageError } from "../../base/errors.ts";
import { counted } from "../../base/text.ts";
import { readTransactionRecords } from "../../histories/formats/read-events.ts";
import { defaultGuarantee } from "../../histories/invariants/check-invariants.ts";
import { checkHistory } from "../../histories/linearizability/check-history.ts";
import { LimitedCheck } from "../../histories/transactions/check-transactions.ts";
import { type AnyVerdict, type Conclusion, conclusionOf } from "../../results/conclusion.ts";
import type { Level } from "../../results/levels.ts";
import type { ValidateReport } from "../../results/validate-report.ts";
import { withoutIdleAssumptions } from "./assumptions.ts";
import { operationOf, type Recorder } from "./recorder.ts";
import type { RunReport } from "./report.ts";
import { readsAnothersWrite } from "./responses.ts";
import { statisticsOf } from "./statistics.ts";
import type { Workload } from "./workload.ts";

export interface CheckRunOptions {
  readonly workload: Workload;
  /** The fraction of calls that must succeed. */
  readonly availability?: number | undefined;
  /** The time limit of the checker, in seconds. Default: 60. */
  readonly checkSeconds?: number | undefined;
}

export const WORKLOAD_INTERRUPTED = "the run was interrupted";

type Verdict = RunReport["verdict"];

interface Checked extends Pick<RunReport, "history" | "transactions" | "conflict"> {
  readonly verdict: Verdict;
  /** Why the checker's verdict is neither a pass nor a violation, unless `history` says it. */
  readonly reasons: readonly string[];
}

/**
 * @param unfinished why the run cannot pass, even if its history is valid.
 * @param signal ends the check early.
 */
export const checkRun = async (
  recorder: Recorder,
  options: CheckRunOptions,
  unfinished: readonly string[],
  signal?: AbortSignal,
): Promise<Omit<RunReport, "version" | "workload" | "bounds" | "faults" | "warnings">> => {
  const statistics = statisticsOf(recorder.calls);
  const { ok, failed, unknown, byKind } = statistics.calls;
  const total = ok + failed + unknown;
  const [actual, required = null] = [ok / Math.max(1, total), options.availability];
  const checked = ok === 0 ? unchecked(total) : await checkCalls(recorder, options, signal);
  const isInterrupted = unfinished.includes(WORKLOAD_INTERRUPTED);
  // An interrupt abandons calls, which is not the system's fault.
  const unavailable =
    ok > 0 && actual < (required ?? 0) && !isInterrupted
      ? [`only ${ok} of ${counted(total, "call")} succeeded: less than the required availability`]
      : [];
  const untested = Object.keys(byKind)
    .filter((kind) => ok > 0 && byKind[kind]!.ok === 0)
    .map((kind) => `no ${kind} succeeded`);
  const verdicts = [
    ["violated", checked.verdict === "violated" || unavailable.length > 0],
    ["budget-exceeded", isInterrupted],
    ["vacuous", checked.verdict === "vacuous" || untested.length > 0],
    ["budget-exceeded", unfinished.length > 0],
  ] as const;
  return {
    ...checked,
    verdict: verdicts.find(([, applies]) => applies)?.[0] ?? checked.verdict,
    reasons: [...unavailable, ...(untested.length > 0 ? untested : checked.reasons), ...unfinished],
    ...statistics,
    availability: { actual, required },
  };
};

const unchecked = (calls: number): Checked => ({
  verdict: "vacuous",
  reasons: [calls === 0 ? "no call was made" : "no call succeeded"],
  history: null,
  transactions: [],
  conflict: [],
});

const VERDICTS: Readonly<Record<Conclusion, Verdict>> = {
  passed: "nothing-found",
  failed: "violated",
  vacuous: "vacuous",
  invalid: "invalid-model",
  incomplete: "budget-exceeded",
};

/** The verdict of a run for that of its history or its logs. */
const runVerdict = (verdict: AnyVerdict): Verdict => VERDICTS[conclusionOf(verdict)];

const checkCalls = async (
  recorder: Recorder,
  { workload: { check }, checkSeconds: seconds = 60 }: CheckRunOptions,
  signal: AbortSignal | undefined,
): Promise<Checked> => {
  if ("levels" in check) return checkTransactions(recorder, check.levels, seconds, signal);
  const failed = recorder.calls
    .filter(({ completion }) => completion?.outcome === "failed")
    .map(operationOf);
  const { guarantee = defaultGuarantee(check.object) } = check;
  const options = { ...check, failed, marksFinalReads: true, seconds, signal };
  const result = await checkHistory(recorder.operations(), options);
  return {
    verdict: runVerdict(result.verdict),
    reasons: result.verdict === "vacuous" ? [result.reason!] : [],
    history: { ...check, guarantee, ...result },
    transactions: [],
    conflict: (result.conflict ?? []).map(({ start }) => start),
  };
};

const checkTransactions = async (
  recorder: Recorder,
  levels: readonly Level[],
  seconds: number,
  signal: AbortSignal | undefined,
): Promise<Checked> => {
  if (levels.length === 0) throw new UsageError("a workload of transactions needs a level");
  const limited = new LimitedCheck({ seconds });
  await limited.read((consume) => readTransactionRecords(recorder.history(), consume));
  await limited.analyse(signal);
  const transactions = levels.map((level) => limited.reportFor(level));
  const worst =
    transactions.find(({ isExcluded }) => isExcluded) ??
    transactions.find(({ verdict }) => verdict !== "possible") ??
    transactions[0]!;
  const involved = worst.isExcluded ? worst.anomalies[0]!.transactions : [];
  const ends = new Set(involved.map(({ operation }) => operation));
  const calls = recorder.calls.filter(({ start, end }) => ends.has(end ?? start));
  // A system that aborts or forgets every write has no anomalies.
  const isVacuous = worst.verdict === "possible" && !recorder.calls.some(readsAnothersWrite);
  const reason = isVacuous ? "no transaction read what another had written" : worst.reason;
  return {
    verdict: isVacuous ? "vacuous" : runVerdict(worst.verdict!),
    reasons: worst.isExcluded || !reason ? [] : [reason],
    history: null,
    transactions,
    conflict: calls.map(({ start }) => start),
  };
};

/** The first of these that the history or the logs get is the verdict of the run. */
const PRECEDENCE = ["violated", "invalid-model", "budget-exceeded", "vacuous"] as const;

export const worsenVerdict = (run: RunReport, verdict: Verdict, ...reasons: string[]): RunReport =>
  withoutIdleAssumptions({
    ...run,
    verdict: PRECEDENCE.find((one) => one === run.verdict || one === verdict) ?? run.verdict,
    reasons: [...run.reasons, ...reasons],
  });

/** A log that cannot be read becomes a verdict too, so that the result of the history is not lost. */
export const withValidation = async (
  run: RunReport,
  validate: () => Promise<ValidateReport>,
): Promise<RunReport> => {
  try {
    const validation = await validate();
    return { ...worsenVerdict(run, runVerdict(validation.verdict)), validation };
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return worsenVerdict(run, "invalid-model", `the logs cannot be validated: ${error.message}`);
  }
};
