/** Reads histories from files, folders of runs and standard input, with one-line error messages. */
import { closeSync, existsSync } from "node:fs";
import { join } from "node:path";
import { UsageError } from "../../base/errors.ts";
import { heapLimit, host } from "../../base/host/machine.ts";
import { isFolder } from "../../base/host/paths.ts";
import { isRecord } from "../../base/values.ts";
import type { Consumed } from "../../histories/formats/event.ts";
import { printError } from "../process/print-error.ts";
import { chunksOf, openRereadable } from "./bytes.ts";
import { forOption, inFile } from "./errors.ts";
import { decodeChunks, NotUtf8, readText } from "./text.ts";

/**
 * Gives the text of a file, a run's folder or `-` to `read`, and prints the warnings. An unknown
 * encoding is read as Latin-1: characters may look wrong, but distinct strings stay distinct.
 * @param encoding the file's encoding, if the user gave one.
 * @param TooLarge the error to throw if the heap fills up.
 * @throws UsageError naming the file and, if possible, the line
 */
export const readHistoryFile = async <T extends Pick<Consumed<unknown>, "warnings">>(
  argument: string,
  encoding: string | undefined,
  read: (chunks: () => Iterable<string>) => T,
  TooLarge: ErrorClass = UsageError,
): Promise<T & { readonly file: string }> => {
  const file = historyFileOf(argument);
  const descriptor = await openRereadable(file);
  const readAs = (name: string | undefined): T => {
    try {
      return read(() => whileMemoryLasts(decodeChunks(chunksOf(descriptor), name), TooLarge));
    } catch (error) {
      if (!(error instanceof NotUtf8)) throw inFile(file, error);
      printError(`${file}: not UTF-8, so it is read as Latin-1`);
      return readAs("bytes");
    }
  };
  try {
    const result = readAs(encoding);
    for (const warning of result.warnings) printError(`${file}:${warning}`);
    return { ...result, file };
  } finally {
    closeSync(descriptor);
  }
};

type ErrorClass = new (message: string) => Error;

/** Refuses a history before V8 would abort the process for it. */
function* whileMemoryLasts(chunks: Iterable<string>, TooLarge: ErrorClass): Generator<string> {
  for (const chunk of chunks) {
    if (host.isHeapFull())
      throw new TooLarge(
        `too large for a heap of ${Math.round(heapLimit() / 2 ** 20)} MiB: ` +
          "raise it with NODE_OPTIONS=--max-old-space-size=MIB",
      );
    yield chunk;
  }
}

/** Reads each file in turn. An invalid file is reported on standard error and skipped. */
export const readAll = async <T>(
  files: readonly string[],
  read: (file: string) => Promise<T>,
): Promise<readonly T[]> => {
  const all: T[] = [];
  for (const file of files) {
    try {
      all.push(await read(file));
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      printError(error.message);
    }
  }
  return all;
};

// Finds the history in the folder of a run of Jepsen, Maelstrom or `strategos test`.

/** The files that hold a run's history, the most exact first. The last is only refused by name. */
const NAMES = [
  "history.jsonl",
  "history.edn",
  "history.json",
  "history.txt",
  "jepsen.log",
  "timeline.html",
  "test.jepsen",
];

const isRunFolder = (argument: string): boolean => argument !== "-" && isFolder(argument);

/** The file that an argument stands for. @throws UsageError for a folder without a history */
const historyFileOf = (argument: string): string => {
  if (!isRunFolder(argument)) return argument;
  const files = NAMES.flatMap((name) => [name, `${name}.gz`]).map((name) => join(argument, name));
  const file = files.find((one) => existsSync(one));
  if (file !== undefined) return file;
  const latest = join(argument, "latest");
  const advice = existsSync(latest) ? `; did you mean ${latest}?` : "";
  throw new UsageError(`${argument}: a folder without ${NAMES.slice(0, 5).join(", ")}${advice}`);
};

/**
 * The report that `strategos test` left in a run's folder, which says what the run checked; empty
 * for any other argument. Warns if the run failed for a reason that its history does not show.
 * @throws UsageError if it is damaged
 */
export const runReportOf = (argument: string): Readonly<Record<string, unknown>> => {
  const file = join(argument, "test.json");
  if (!isRunFolder(argument) || !existsSync(file)) return {};
  const text = readText(file);
  const report = forOption(file, (): unknown => JSON.parse(text), "not JSON");
  if (!isRecord(report)) return {};
  const { reasons, problem } = report;
  const why = isRecord(problem) ? ["a node broke the protocol"] : reasons;
  if (Array.isArray(why) && why.length > 0)
    printError(`${argument}: whatever its history shows, this run did not pass: ${why[0]}`);
  return report;
};
