/**
 * Decides the verdict of a finished run from its history, its availability, and any validation of
 * the nodes' logs.
 */
import { distinctBy } from "../../base/collections.ts";
import { UsageError } from "../../base/errors.ts";
import { counted } from "../../base/text.ts";
import { readTransactionRecords } from "../../histories/formats/read-events.ts";
import { defaultGuarantee } from "../../histories/invariants/check-invariants.ts";
import { checkHistory } from "../../histories/linearizability/check-history.ts";
import { LimitedCheck } from "../../histories/transactions/check-transactions.ts";
import { type AnyVerdict, type Conclusion, conclusionOf } from "../../results/conclusion.ts";
import { HISTORY_ACCEPTS } from "../../results/history-caveats.ts";
import type { Level } from "../../results/levels.ts";
import type { ValidateReport } from "../../results/validate-report.ts";
import { dropAssumptionsUnlessPassed } from "./assumptions.ts";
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
  /** The kinds of caveat that may be left open, such as `uninjected-fault`. */
  readonly accepts?: readonly string[] | undefined;
}

export const WORKLOAD_INTERRUPTED = "the run was interrupted";

type Verdict = RunReport["verdict"];

interface Checked extends Pick<RunReport, "history" | "transactions" | "conflict"> {
  readonly verdict: Verdict;
  /**
   * Why the check of a run's history was vacuous or incomplete. If `checkHistory` has returned the
   * verdict `unknown`, its reason is in the field `history` instead.
   */
  readonly reasons: readonly string[];
}

/**
 * Checks the recorded history, and computes the run's verdict and statistics.
 * @param unfinished reasons that the run is incomplete, such as an interrupt; any prevents a pass.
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
  const actual = ok / Math.max(1, total);
  const required = options.availability ?? null;

  const checked = ok === 0 ? vacuousResult(total) : await checkCalls(recorder, options, signal);
  const isInterrupted = unfinished.includes(WORKLOAD_INTERRUPTED);
  // Availability is not enforced after an interrupt, which abandons the calls in progress.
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
  const results = [checked.history, ...checked.transactions];
  const refused = distinctBy(
    results.flatMap((result) => result?.refused ?? []),
    ({ text }) => text,
  );
  return {
    ...checked,
    ...(refused.length > 0 && { refused }),
    verdict: verdicts.find(([, applies]) => applies)?.[0] ?? checked.verdict,
    reasons: [...unavailable, ...(untested.length > 0 ? untested : checked.reasons), ...unfinished],
    ...statistics,
    availability: { actual, required },
  };
};

const vacuousResult = (calls: number): Checked => ({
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

/** Translates the verdict of a history check or a log validation to the verdict of a run. */
const runVerdict = (verdict: AnyVerdict): Verdict => VERDICTS[conclusionOf(verdict)];

const checkCalls = async (
  recorder: Recorder,
  { workload: { check }, checkSeconds: seconds = 60, accepts = [] }: CheckRunOptions,
  signal: AbortSignal | undefined,
): Promise<Checked> => {
  if ("levels" in check) return checkTransactions(recorder, check.levels, seconds, accepts, signal);

  const failed = recorder.calls
    .filter(({ completion }) => completion?.outcome === "failed")
    .map(operationOf);
  const { guarantee = defaultGuarantee(check.object) } = check;
  const options = { ...check, failed, marksFinalReads: true, seconds, signal };
  const result = await checkHistory(recorder.operations(), {
    ...options,
    accepts: accepts.filter((kind) => HISTORY_ACCEPTS.includes(kind)),
  });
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
  levels: readonly Level[] | undefined,
  seconds: number,
  accepts: readonly string[],
  signal: AbortSignal | undefined,
): Promise<Checked> => {
  if (levels?.length === 0) throw new UsageError("a workload of transactions needs a level");
  const limited = new LimitedCheck({ seconds });
  await limited.read((consume) => readTransactionRecords(recorder.history(), consume));
  await limited.analyse(signal);

  const transactions = (levels ?? [undefined]).map((level) => limited.reportFor(level, accepts));
  const worst =
    transactions.find(({ isExcluded }) => isExcluded) ??
    transactions.find(({ verdict }) => verdict !== "possible") ??
    transactions[0]!;
  const involved = worst.isExcluded ? worst.anomalies[0]!.transactions : [];
  const ends = new Set(involved.map(({ operation }) => operation));
  const calls = recorder.calls.filter(({ start, end }) => ends.has(end ?? start));

  const isVacuous = worst.refused?.some(({ conclusion }) => conclusion === "vacuous") === true;
  const reason = isVacuous ? "no transaction read what another had written" : worst.reason;
  return {
    verdict: isVacuous ? "vacuous" : runVerdict(worst.verdict!),
    reasons: worst.isExcluded || !reason ? [] : [reason],
    history: null,
    transactions,
    conflict: calls.map(({ start }) => start),
  };
};

/** When a run's history and its logs get different verdicts, the earlier in this list wins. */
const PRECEDENCE = ["violated", "invalid-model", "budget-exceeded", "vacuous"] as const;

export const worsenVerdict = (run: RunReport, verdict: Verdict, ...reasons: string[]): RunReport =>
  dropAssumptionsUnlessPassed({
    ...run,
    verdict:
      PRECEDENCE.find((candidate) => candidate === run.verdict || candidate === verdict) ??
      run.verdict,
    reasons: [...run.reasons, ...reasons],
  });

/**
 * Validates the nodes' logs and merges the result into the report. An unreadable log becomes a
 * verdict instead of an exception, so that the history's result is not lost.
 */
export const withValidation = async (
  run: RunReport,
  validate: () => Promise<ValidateReport>,
): Promise<RunReport> => {
  try {
    const validation = await validate();
    const refused = [...(run.refused ?? []), ...(validation.refused ?? [])];
    const merged = { ...run, ...(refused.length > 0 && { refused }), validation };
    return worsenVerdict(merged, runVerdict(validation.verdict));
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return worsenVerdict(run, "invalid-model", `the logs cannot be validated: ${error.message}`);
  }
};
