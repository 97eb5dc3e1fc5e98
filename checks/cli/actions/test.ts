/** `strategos test`: runs a program that speaks Maelstrom's protocol, and checks its history. */
import { join } from "node:path";
import { commandLine } from "../../base/command-line.ts";
import { UsageError } from "../../base/errors.ts";
import type { JournalEntry, ProgramRun } from "../../harness/maelstrom/report.ts";
import { testProgram, type ProgramOptions } from "../../harness/maelstrom/test-program.ts";
import { progressText } from "../../reports/harness/progress-text.ts";
import { runJunit } from "../../reports/harness/run-junit.ts";
import { runText } from "../../reports/harness/run-text.ts";
import { htmlOf } from "../../reports/page/html.ts";
import { pageOfRun } from "../../reports/page/run-page.ts";
import { progressLine } from "../../reports/terminal/progress.ts";
import { jsonText, sanitize } from "../../reports/text/terminal.ts";
import type { ExitStatus } from "../exit-status.ts";
import { onInterrupt } from "../explore.ts";
import {
  idleFlags,
  programOptions,
  refuseStrayNames,
  type ProgramFlags,
} from "../input/program-options.ts";
import { reporterIn } from "../input/reporter-flags.ts";
import { destinationIn } from "../output/destination.ts";
import type { OutFlags } from "../output/page-files.ts";
import { published } from "../output/published.ts";
import { clearRun, REPORT_FILES, runFolder } from "../output/run-folder.ts";
import { printError } from "../print-error.ts";

/** The flags of `test`, as parsed by `commander`. */
export interface TestFlags extends ProgramFlags, OutFlags {
  readonly testCount?: number;
  readonly reporter?: "text" | "json" | "junit";
  readonly json?: true;
  readonly logStderr?: true;
  readonly logNetSend?: true;
  readonly logNetRecv?: true;
}

const STATUSES = {
  "nothing-found": 0,
  violated: 1,
  vacuous: 1,
  "invalid-model": 2,
  "budget-exceeded": 3,
} as const;

/** Seconds between lines of progress, where standard error is no terminal. */
const LOG_PERIOD = 10;

/** CI services cancel a job with SIGTERM; as after Ctrl-C, what was recorded is still checked. */
const interrupt = (): void => void process.emit("SIGINT", "SIGINT");

/** @param bare the arguments that do not follow `--`. */
export const runTest = async (
  args: readonly string[],
  flags: TestFlags,
  bare: readonly string[],
): Promise<ExitStatus> => {
  const reporter = reporterIn(flags) ?? "text";
  const options = programOptions(args, flags);
  refuseStrayNames(bare, flags);
  const { testCount = 1 } = flags;
  if (options.seed + testCount > 2 ** 31) throw new UsageError("--test-count: too many seeds");
  const folder = runFolder(options.workload, flags);
  for (const warning of idleFlags(flags)) printError(warning);
  const { signal, stopListening } = onInterrupt();
  process.once("SIGTERM", interrupt);
  for (let count = 1; ; count++) {
    const seed = options.seed + count - 1;
    const what = options.workload + (testCount > 1 ? `, run ${count} of ${testCount}` : "");
    const run = await withProgress(what, flags, { ...options, seed, folder, signal });
    const command = commandLine("test", ...flagWords({ ...flags, seed }), ...argumentWords(args));
    const junit = runJunit(run);
    destinationIn(folder, REPORT_FILES, true).write([
      published("test", run.report, folder),
      htmlOf(pageOfRun(run, command)),
      junit,
    ]);
    const status = STATUSES[run.report.verdict];
    if (status === 0 && count < testCount) {
      process.stderr.write(`${what}: nothing found with seed ${seed}\n`);
      for (const warning of run.report.warnings) printError(warning);
      clearRun(folder);
      continue;
    }
    stopListening();
    process.off("SIGTERM", interrupt);
    if (reporter === "json") process.stdout.write(jsonText(run.report));
    else if (reporter === "junit") process.stdout.write(junit);
    else process.stdout.write(runText(run) + footerText(run, folder, command));
    return status;
  }
};

/** Shows progress on standard error, and the logs and messages that the flags ask for. */
const withProgress = async (
  what: string,
  { logStderr, logNetSend, logNetRecv }: TestFlags,
  options: ProgramOptions,
): Promise<ProgramRun> => {
  const line = progressLine(what);
  const log = (text: string): void => {
    line.clear();
    process.stderr.write(`${sanitize(text)}\n`);
  };
  const logMessage = ({ from, to, body, receivedAt }: JournalEntry): void => {
    if (receivedAt === null && !logNetSend) return;
    log(`${from} -> ${to}${receivedAt === null ? " (lost)" : ""} ${JSON.stringify(body)}`);
  };
  let nextLog = LOG_PERIOD;
  try {
    return await testProgram({
      ...options,
      onLog: logStderr && ((node, text) => log(`${node}: ${text}`)),
      onMessage: (logNetSend ?? logNetRecv) && logMessage,
      onProgress: (progress) => {
        if (line.showText) return line.showText(progressText(progress), progress.seconds);
        if (progress.seconds < nextLog) return;
        nextLog = progress.seconds + LOG_PERIOD;
        log(`${what}: ${progressText(progress)}`);
      },
    });
  } finally {
    line.clear();
  }
};

const footerText = ({ report }: ProgramRun, folder: string, command: string): string => {
  const again = report.verdict === "violated" ? [`the same faults again: ${command}`] : [];
  const page = `wrote ${join(folder, "test.html")}, with the history, messages and logs beside it`;
  return `\n${[page, ...again].map(sanitize).join("\n")}\n`;
};

/** Flags that only choose the output, which a command that repeats a run leaves out. */
const OF_OUTPUT = /^(?:out|force|reporter|json|testCount|log.*)$/;

const flagWords = (flags: TestFlags): readonly string[] =>
  Object.entries(flags).flatMap(([name, value]) =>
    OF_OUTPUT.test(name)
      ? []
      : [`--${name.replaceAll(/[A-Z]/g, "-$&").toLowerCase()}`, String(value)],
  );

const argumentWords = (args: readonly string[]): readonly string[] =>
  args.length === 0 ? [] : ["--", ...args];
