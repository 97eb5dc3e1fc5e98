/** `strategos transactions FILE...`: reports which isolation levels a recorded history violates. */
import { runInNewContext } from "node:vm";
import { Interrupted } from "../../base/errors.ts";
import { commandLine, counted } from "../../base/text.ts";
import { isRecord } from "../../base/values.ts";
import { readEvents } from "../../histories/formats/read-events.ts";
import { CheckInterrupted, LimitedCheck } from "../../histories/transactions/check-transactions.ts";
import { inFile } from "../../io/files/errors.ts";
import { readAll, readHistoryFile } from "../../io/files/history-file.ts";
import { runReportOf } from "../../io/files/run-folder.ts";
import { onInterrupt } from "../../io/process/interrupt.ts";
import { reportOfFiles } from "../../reports/histories/files-ending.ts";
import { pageOfTransactions } from "../../reports/histories/histories-page.ts";
import { secondsText } from "../../reports/render/numbers.ts";
import { progressLine } from "../../reports/render/progress.ts";
import type { FileReport } from "../../reports/transactions/transactions-wording.ts";
import { transactionsEnding } from "../../reports/transactions/transactions-ending.ts";
import { transactionsBody } from "../../reports/transactions/transactions-text.ts";
import { conclusionOfReport, worstConclusion } from "../../results/conclusion.ts";
import { type Level, parseLevel } from "../../results/levels.ts";
import type { Json } from "../../results/trace.ts";
import type { Flags } from "../commands/all.ts";
import { execute, type ExitStatus } from "../execute.ts";
import { wordsOfFlags } from "../options/declaration.ts";
import { parseInitialValue } from "../options/values.ts";

export const runTransactions = async (
  files: readonly string[],
  flags: Flags<"transactions">,
): Promise<ExitStatus> => {
  const level = flags.consistency === undefined ? undefined : parseLevel(flags.consistency);
  const initial = flags.initial === undefined ? undefined : parseInitialValue(flags.initial);

  return execute(flags, "transactions", async () => {
    const histories = await checkFiles(files, level, initial, flags);
    if (histories.length === 0) return { conclusion: "invalid" };

    const unreadable = files.filter((file) => !histories.some((history) => history.file === file));
    const given = { ...flags, consistency: level };
    const words = wordsOfFlags(given, ["consistency", "initial", "encoding", "accepts"]);
    const command = commandLine("transactions", ...files, ...words);
    const results = histories.map((report) => ({
      conclusion: conclusionOfReport({ verdict: "unknown", ...report }),
      body: () => transactionsBody(report),
      ending: transactionsEnding(report),
    }));
    const conclusions = results.map(({ conclusion }) => conclusion);
    return {
      conclusion: unreadable.length > 0 ? "invalid" : worstConclusion(conclusions),
      document: { version: 1, histories, ...(unreadable.length > 0 && { unreadable }) },
      ...reportOfFiles(results, unreadable),
      page: () => pageOfTransactions(histories, command),
    };
  });
};

/**
 * If `argument` is the folder of a run of `strategos test`, returns the isolation level that
 * decided the run's verdict: the first violated level, or else the first that was checked. A run
 * that was left open because it stated no level has none.
 */
const levelOfRun = (argument: string): Level | undefined => {
  const { transactions, refused } = runReportOf(argument);
  const refusals = Array.isArray(refused) ? refused.filter(isRecord) : [];
  if (refusals.some(({ kind }) => kind === "unstated-level")) return undefined;

  const reports = Array.isArray(transactions) ? transactions.filter(isRecord) : [];
  const level = (reports.find((report) => report["isExcluded"] === true) ?? reports[0])?.["level"];
  return typeof level === "string" ? parseLevel(level) : undefined;
};

/**
 * Reads and checks the files in turn, so that only one history is in memory. After Ctrl-C, the
 * remaining files are not read, and their results are unknown.
 */
const checkFiles = (
  files: readonly string[],
  chosenLevel: Level | undefined,
  initial: Json | undefined,
  { encoding, accepts, timeout: seconds, maxMemory: memory }: Flags<"transactions">,
): Promise<readonly FileReport[]> => {
  let isInterrupted = false;
  return readAll(files, async (file) => {
    const level = chosenLevel ?? levelOfRun(file);
    const progress = progressLine(file);
    const check = new LimitedCheck({
      seconds,
      memory,
      onProgress: (phase, count, elapsed) =>
        progress.showText?.(
          `${phase} ${counted(count, "transaction")}, ${secondsText(elapsed)}`,
          elapsed,
        ),
    });

    try {
      await check.read((consume) => {
        if (isInterrupted) throw new CheckInterrupted();
        const read = (chunks: () => Iterable<string>) =>
          readEvents(chunks, "transactions", (events) => runUntilCtrlC(() => consume(events)));
        return readHistoryFile(file, encoding, read, Interrupted);
      }, initial);
      await analyse(check, file);
    } finally {
      progress.clear();
    }

    const report = check.reportFor(level, accepts);
    isInterrupted = check.isInterrupted;
    return { file, ...report };
  });
};

/**
 * Analyses a history that has been read. Ctrl-C has a listener only during the analysis: while the
 * command waits for input, a listener would prevent Ctrl-C from ending the process.
 */
const analyse = async (check: LimitedCheck, file: string): Promise<void> => {
  const { signal, stopListening } = onInterrupt();
  try {
    await check.analyse(signal);
  } catch (error) {
    throw inFile(file, error);
  } finally {
    stopListening();
  }
};

/** Lets Ctrl-C end synchronous work, during which no signal handler could run. */
const runUntilCtrlC = (work: () => unknown): unknown => {
  try {
    return runInNewContext("work()", { work }, { breakOnSigint: true, displayErrors: false });
  } catch (error) {
    const isCtrlC = (error as NodeJS.ErrnoException).code === "ERR_SCRIPT_EXECUTION_INTERRUPTED";
    throw isCtrlC ? new CheckInterrupted() : error;
  }
};
