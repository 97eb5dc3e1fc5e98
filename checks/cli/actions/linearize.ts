/** `strategos linearize FILE...`: checks recorded client histories for linearizability. */
import { commandLine } from "../../base/command-line.ts";
import { counted } from "../../base/counted.ts";
import { UsageError } from "../../base/errors.ts";
import { defaultGuarantee } from "../../histories/invariants/check-invariants.ts";
import { validateOperations } from "../../histories/linearizability/validate.ts";
import { objectOf, type Interpretation } from "../../histories/formats/operations.ts";
import { readWithSkipped } from "../../histories/formats/read-history.ts";
import type {
  Guarantee,
  CheckHistoryOptions,
  ObjectKind,
  Operation,
} from "../../histories/linearizability/history.ts";
import { takesInitial } from "../../histories/linearizability/history.ts";
import { checkHistory } from "../../histories/linearizability/check-history.ts";
import { historiesText } from "../../reports/histories/histories-text.ts";
import type { HistoryReport } from "../../reports/histories/history-report.ts";
import { secondsText } from "../../reports/text/numbers.ts";
import { progressLine } from "../../reports/terminal/progress.ts";
import { jsonText } from "../../reports/text/terminal.ts";
import type { Json } from "../../results/trace.ts";
import { worstOf, type ExitStatus } from "../exit-status.ts";
import { onInterrupt } from "../explore.ts";
import { withFileName, readEach } from "../input/history-file.ts";
import { readAnyText } from "../input/text-file.ts";
import { discardingOnError } from "../output/destination.ts";
import { historyFolder } from "../output/history-files.ts";
import { assertForceHasOut, type OutFlags } from "../output/page-files.ts";
import { writtenText } from "../output/trace-folder.ts";

/** The flags of `linearize`, as parsed by `commander`. */
export interface LinearizeFlags extends OutFlags {
  readonly object?: ObjectKind;
  readonly initial?: string;
  readonly guarantee?: Guarantee;
  readonly failedCas?: Interpretation;
  readonly readsOfNil?: Interpretation;
  readonly encoding?: string;
  readonly timeout?: number;
  readonly maxMemory?: number;
  readonly json?: true;
}

const STATUSES = { yes: 0, no: 1, vacuous: 1, unknown: 3 } as const;

export const runLinearize = async (
  files: readonly string[],
  flags: LinearizeFlags,
): Promise<ExitStatus> => {
  assertForceHasOut(flags);
  const initial = flags.initial === undefined ? undefined : valueOf(flags.initial);
  // All files are read first, so that an unreadable one is reported before a long search.
  const histories = readEach(files, (file) => historyIn(file, flags, initial));
  if (histories.length === 0) return 2;
  const folder = historyFolder(flags);
  const reports = await discardingOnError(folder, () => checkHistories(histories));
  const unreadable = files.filter((file) => !histories.some((read) => read.file === file));
  const document = { version: 1, histories: reports, ...(unreadable.length > 0 && { unreadable }) };
  const command = commandLine("linearize", ...files, ...choiceWords(flags));
  const written = folder === null ? [] : folder.write(document, reports, command);
  const text = (): string =>
    historiesText(reports, unreadable.length) +
    (written.length === 0 ? "" : writtenText({ files: written }));
  process.stdout.write(flags.json ? jsonText(document) : text());
  const statuses = reports.map(({ verdict }) => STATUSES[verdict]);
  return unreadable.length > 0 ? 2 : worstOf(statuses);
};

/** A parsed history file, with the options for checking it. */
interface History {
  readonly file: string;
  readonly operations: readonly Operation[];
  /** The number of ambiguous responses (failed CAS, read of nil) excluded from the check. */
  readonly skipped: number;
  readonly options: CheckHistoryOptions & Pick<HistoryReport, "guarantee">;
}

const historyIn = (file: string, flags: LinearizeFlags, initial: Json | undefined): History => {
  const { timeout, maxMemory } = flags;
  const text = readAnyText(file, flags.encoding);
  return withFileName(file, () => {
    const { operations, skipped } = readWithSkipped(text, flags);
    const object = flags.object ?? objectOf(operations);
    validateOperations(operations, object);
    if (initial !== undefined && !takesInitial(object))
      throw new UsageError(`--initial is for a register or a store, actual ${object}`);
    const options = {
      object,
      guarantee: flags.guarantee ?? defaultGuarantee(object),
      ...(initial !== undefined && { initial }),
      ...(timeout !== undefined && { seconds: timeout }),
      ...(maxMemory !== undefined && { memory: maxMemory }),
    };
    return { file, operations, skipped, options };
  });
};

/** The flags that affect the verdict, for a command line that reproduces it. */
const choiceWords = (flags: LinearizeFlags): readonly string[] =>
  Object.entries({
    "--object": flags.object,
    "--initial": flags.initial,
    "--guarantee": flags.guarantee,
    "--failed-cas": flags.failedCas,
    "--reads-of-nil": flags.readsOfNil,
    "--encoding": flags.encoding,
  }).flatMap(([option, value]) => (value === undefined ? [] : [option, value]));

/** Parses `--initial` as JSON, falling back to an unquoted string. */
const valueOf = (typed: string): Json => {
  try {
    return JSON.parse(typed);
  } catch {
    if (!/^\s*["[{]/.test(typed)) return typed;
    throw new UsageError(`--initial: expected JSON or an unquoted string, actual ${typed}`);
  }
};

const checkHistories = async (histories: readonly History[]): Promise<readonly HistoryReport[]> => {
  const { signal, stopListening } = onInterrupt();
  const reports: HistoryReport[] = [];
  for (const { file, operations, skipped, options } of histories) {
    const result = await withProgress(`${file}, ${counted(operations.length, "call")}`, () =>
      checkHistory(operations, { ...options, signal }),
    );
    const { object, guarantee } = options;
    reports.push({
      file,
      object,
      guarantee,
      calls: operations.length,
      clients: new Set(operations.map(({ client }) => client)).size,
      skipped,
      ...result,
    });
  }
  stopListening();
  return reports;
};

/** Runs `work` while showing the elapsed time on the terminal. */
const withProgress = async <T>(what: string, work: () => Promise<T>): Promise<T> => {
  const progress = progressLine(what);
  const since = performance.now();
  const tick = (): void => {
    const seconds = (performance.now() - since) / 1000;
    progress.showText?.(secondsText(seconds), seconds);
  };
  const ticking = setInterval(tick, 100);
  try {
    return await work();
  } finally {
    clearInterval(ticking);
    progress.clear();
  }
};
