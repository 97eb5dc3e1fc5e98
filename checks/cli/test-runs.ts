/**
 * The loop shared by `test` and `cluster --chaos`. It runs real processes under faults, with
 * consecutive seeds, until a run does not pass or `--runs` is reached. Only the last run's files
 * are kept, and its report is printed.
 */
import { join } from "node:path";
import { UsageError } from "../base/errors.ts";
import type { ProgramRun } from "../harness/maelstrom/report.ts";
import type { RunProgress } from "../harness/run/run-workload.ts";
import { prepareDestination } from "../io/files/destination.ts";
import { printError } from "../io/process/print-error.ts";
import { runEnding } from "../reports/harness/run-ending.ts";
import { pageOfRun } from "../reports/harness/run-page.ts";
import { runJunit } from "../reports/harness/run-junit.ts";
import { runProgressText } from "../reports/harness/run-progress.ts";
import { runBody } from "../reports/harness/run-text.ts";
import { assignmentWords } from "../reports/render/command-lines.ts";
import { htmlOf } from "../reports/html.ts";
import { progressLine } from "../reports/render/progress.ts";
import { sanitize } from "../base/text.ts";
import { conclusionOfReport } from "../results/conclusion.ts";
import { execute, type ExitStatus, withConclusion } from "./execute.ts";
import { flagOf } from "./options/declaration.ts";
import type { RunFlags } from "./options/program-options.ts";
import { jsonFileText } from "./output/out-folder.ts";
import { clearRunFolder, createRunFolder, RUN_REPORT_FILES } from "./output/run-folder.ts";

/** What `runTests` passes to each run: its seed, its output folder, and callbacks. */
interface RunSetting {
  readonly seed: number;
  readonly folder: string;
  readonly signal: AbortSignal;
  readonly onLog: ((node: string, line: string) => void) | undefined;
  readonly onProgress: (progress: RunProgress) => void;
}

/** A test of real processes under faults, which can be run with different seeds. */
interface FaultTest {
  readonly name: string;
  /** The seed of the first run. */
  readonly seed: number;
  readonly warnings: readonly string[];
  /** Names the files that a run writes besides its reports: "the history, messages and logs". */
  readonly evidence: string;
  /**
   * Builds the `strategos validate` command that checks the logs in a run's folder against a model.
   * Absent if no model is known for the tested program.
   */
  readonly validation?: ((folder: string) => string) | undefined;
  /** Builds the command line that repeats the test with this seed, and so with the same faults. */
  readonly commandOf: (seed: number) => string;
  /**
   * Performs one run.
   * @param log prints a line without disturbing the progress line.
   */
  readonly run: (setting: RunSetting, log: (line: string) => void) => Promise<ProgramRun>;
}

/** If standard error is not a terminal, progress is logged as plain lines at this interval. */
const LOG_PERIOD_SECONDS = 10;

/**
 * Simulates Ctrl-C. This handles SIGTERM, with which CI services cancel a job, so that the history
 * recorded so far is still checked.
 */
const emitInterrupt = (): void => void process.emit("SIGINT", "SIGINT");

export const runTests = (flags: RunFlags, test: FaultTest): Promise<ExitStatus> => {
  const { runs = 1 } = flags;
  if (test.seed + runs > 2 ** 31) throw new UsageError("--runs: too many seeds");

  const folder = createRunFolder(test.name, flags);
  for (const warning of test.warnings) printError(warning);
  process.once("SIGTERM", emitInterrupt);

  return execute(flags, null, async (session) => {
    const { signal } = session;
    for (let runNumber = 1; ; runNumber++) {
      const seed = test.seed + runNumber - 1;
      const label = test.name + (runs > 1 ? `, run ${runNumber} of ${runs}` : "");
      const run = await runWithProgress(label, flags, test, { seed, folder, signal });

      const command = test.commandOf(seed);
      const junit = runJunit(run);
      const conclusion = conclusionOfReport(run.report);
      prepareDestination(folder, RUN_REPORT_FILES, true).write([
        jsonFileText("test", withConclusion(run.report, conclusion), folder),
        htmlOf(pageOfRun(run, command)),
        junit,
      ]);

      if (conclusion !== "passed" || runNumber === runs)
        return {
          conclusion,
          document: run.report,
          text: () => runBody(run) + filesText(folder, test),
          ending: () => runEnding(run.report, command, runNumber - 1),
          formats: { junit: () => junit },
        };

      process.stderr.write(`${label}: passed with seed ${seed}\n`);
      for (const warning of run.report.warnings) printError(warning);
      clearRunFolder(folder);
    }
  }).finally(() => process.off("SIGTERM", emitInterrupt));
};

/** Performs one run, and shows its progress on standard error. `--log-stderr` adds node logs. */
const runWithProgress = (
  label: string,
  { logStderr }: RunFlags,
  test: FaultTest,
  setting: Omit<RunSetting, "onLog" | "onProgress">,
): Promise<ProgramRun> => {
  const line = progressLine(label);
  const log = (text: string): void => {
    line.clear();
    process.stderr.write(`${sanitize(text)}\n`);
  };

  let nextLog = LOG_PERIOD_SECONDS;
  const onProgress = (progress: RunProgress): void => {
    if (line.showText) return line.showText(runProgressText(progress), progress.seconds);
    if (progress.seconds < nextLog) return;
    nextLog = progress.seconds + LOG_PERIOD_SECONDS;
    log(`${label}: ${runProgressText(progress)}`);
  };

  const onLog = logStderr && ((node: string, text: string) => log(`${node}: ${text}`));
  return test.run({ ...setting, onLog, onProgress }, log).finally(line.clear);
};

const filesText = (folder: string, test: FaultTest): string => {
  const page = `wrote ${join(folder, "test.html")}, with ${test.evidence} beside it`;
  const validate = test.validation ? [`to check its traces: ${test.validation(folder)}`] : [];
  return `\n${[page, ...validate].map(sanitize).join("\n")}\n`;
};

/** Matches the flags that do not affect what happens in a run: output flags, and `--runs`. */
const OMITTED_FROM_RERUN = /^(?:out|force|format|json|runs|log.*)$/;

/** Turns parsed flags back into the arguments of a command line that repeats a single run. */
export const rerunFlagWords = (flags: object): readonly string[] =>
  Object.entries(flags).flatMap(([name, value]) => {
    if (OMITTED_FROM_RERUN.test(name) || value === undefined) return [];
    return name === "param" ? assignmentWords(value) : [flagOf(name), String(value)];
  });
