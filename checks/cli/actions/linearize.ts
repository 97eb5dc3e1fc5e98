/** `strategos linearize FILE...`: checks recorded client histories for linearizability. */
import { UsageError } from "../../base/errors.ts";
import { commandLine, counted } from "../../base/text.ts";
import { isRecord } from "../../base/values.ts";
import type { AmbiguityPolicy } from "../../histories/formats/operations.ts";
import { type History, readHistory } from "../../histories/formats/read-history.ts";
import { defaultGuarantee } from "../../histories/invariants/check-invariants.ts";
import { checkValidHistory } from "../../histories/linearizability/check-history.ts";
import {
  type CheckHistoryOptions,
  type Guarantee,
  GUARANTEES,
  OBJECTS,
  takesInitial,
} from "../../histories/linearizability/history.ts";
import { validateOperations } from "../../histories/linearizability/validate.ts";
import { discardingOnError } from "../../io/files/destination.ts";
import { inFile, readAll, readHistoryFile } from "../../io/histories/history-file.ts";
import { runReportOf } from "../../io/histories/run-folder.ts";
import { historiesText } from "../../reports/histories/histories-text.ts";
import type { HistoryReport } from "../../reports/histories/history-report.ts";
import { secondsText } from "../../reports/render/numbers.ts";
import { progressLine } from "../../reports/render/progress.ts";
import { jsonText } from "../../reports/render/terminal.ts";
import type { Json } from "../../results/trace.ts";
import { worstOf, type ExitStatus } from "../exit-status.ts";
import { initialOf } from "../options/initial-value.ts";
import { historyFolder } from "../output/history-files.ts";
import { assertForceHasOut, type OutFlags } from "../output/page-files.ts";
import { writtenText } from "../output/trace-folder.ts";
import { onInterrupt } from "../../io/process/interrupt.ts";

/** The flags of `linearize`, as parsed by `commander`. */
export interface LinearizeFlags extends OutFlags, AmbiguityPolicy {
  /** The name of an object, or the path of a module. */
  readonly object?: string;
  readonly initial?: string;
  readonly guarantee?: Guarantee;
  readonly negativeBalances?: true;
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
  const chosen = await choicesOf(flags);
  // All files are read first, so that an unreadable one is reported before a long search.
  const histories = await readAll(files, (file) => historyIn(file, flags, chosen));
  if (histories.length === 0) return 2;
  const folder = historyFolder(flags);
  const reports = await discardingOnError(folder, () => checkHistories(histories, flags));
  const unreadable = files.filter((file) => !histories.some(({ argument }) => argument === file));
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

/** The options that a flag sets, or else the report of a run. */
type Choices = Partial<
  Pick<
    CheckHistoryOptions,
    "object" | "guarantee" | "initial" | "negativeBalances" | "marksFinalReads"
  >
>;

const choicesOf = async (flags: LinearizeFlags): Promise<Choices> => {
  const { object, guarantee, initial, negativeBalances } = flags;
  return {
    ...(object !== undefined && {
      object:
        OBJECTS.find((name) => name === object) ??
        (await (await import("../../io/loaders/load-object.ts")).loadObject(object)),
    }),
    ...(guarantee !== undefined && { guarantee }),
    ...(initial !== undefined && { initial: initialOf(initial) }),
    ...(negativeBalances && { negativeBalances }),
  };
};

/** What `strategos test` checked in a run's folder, unless the user has chosen another object. */
const choicesOfRun = (argument: string, chosen: Choices): Choices => {
  const { history } = runReportOf(argument);
  const {
    object: named,
    guarantee: promised,
    initial,
  } = isRecord(history) ? history : ({} as Choices);
  const object = OBJECTS.find((name) => name === named);
  const guarantee = GUARANTEES.find((name) => name === promised);
  if (object === undefined || object !== (chosen.object ?? object)) return {};
  return {
    object,
    marksFinalReads: true,
    ...(guarantee !== undefined && { guarantee }),
    ...(initial !== undefined && { initial: initial as Json }),
  };
};

/** A parsed history file, with the options for checking it. */
interface HistoryFile extends History {
  readonly argument: string;
  readonly file: string;
  readonly options: CheckHistoryOptions & Pick<HistoryReport, "guarantee">;
}

const historyIn = async (
  argument: string,
  flags: LinearizeFlags,
  chosen: Choices,
): Promise<HistoryFile> => {
  const { encoding, timeout, maxMemory, object: _, ...policy } = flags;
  const choices = { ...choicesOfRun(argument, chosen), ...chosen };
  return readHistoryFile(argument, encoding, (chunks) => {
    const history = readHistory(chunks, { ...policy, ...choices });
    const { operations, object, failed, skipped, warnings } = history;
    validateOperations(operations, object);
    const name = typeof object === "string" ? object : "an object of your own";
    if (chosen.initial !== undefined && !takesInitial(object) && object !== "bank")
      throw new UsageError(`--initial is for a register or a store, or a bank; actual ${name}`);
    if (chosen.negativeBalances && object !== "bank")
      throw new UsageError(`--negative-balances is for a bank, actual ${name}`);
    const options = {
      guarantee: defaultGuarantee(object),
      ...choices,
      object,
      failed,
      skipped,
      warnings,
      ...(timeout !== undefined && { seconds: timeout }),
      ...(maxMemory !== undefined && { memory: maxMemory }),
    };
    return { ...history, argument, options };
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
  })
    .flatMap(([option, value]) => (value === undefined ? [] : [option, value]))
    .concat(flags.negativeBalances ? ["--negative-balances"] : []);

const checkHistories = async (
  histories: readonly HistoryFile[],
  flags: LinearizeFlags,
): Promise<readonly HistoryReport[]> => {
  const { signal, stopListening } = onInterrupt();
  const reports: HistoryReport[] = [];
  try {
    for (const { file, operations, skipped, ignored, warnings, options } of histories) {
      const result = await withProgress(`${file}, ${counted(operations.length, "call")}`, () =>
        checkValidHistory(operations, { ...options, signal }),
      ).catch((error: unknown) => {
        throw inFile(file, error);
      });
      const { object, guarantee } = options;
      const clients = new Set<string>();
      for (const { client } of operations) clients.add(client);
      reports.push({
        file,
        ...(typeof object === "string" ? { object } : { object: "own", module: flags.object! }),
        guarantee,
        calls: operations.length,
        clients: clients.size,
        skipped,
        ...(Object.keys(ignored).length > 0 && { ignored }),
        ...(warnings.length > 0 && { warnings }),
        ...result,
      });
    }
    return reports;
  } finally {
    stopListening();
  }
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
