/** Reads histories from files, folders of runs and standard input, with one-line error messages. */
import { closeSync } from "node:fs";
import { Interrupted, UsageError } from "../../base/errors.ts";
import { heapLimit, host } from "../../base/host/machine.ts";
import type { Consumed, Consumer } from "../../histories/formats/event.ts";
import { readEvents } from "../../histories/formats/read-events.ts";
import { printError } from "../process/print-error.ts";
import { chunksOf, openBytes } from "./history-bytes.ts";
import { NotUtf8, textOf } from "./history-text.ts";
import { historyFileOf } from "./run-folder.ts";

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
  const descriptor = await openBytes(file).catch((error: unknown) => {
    throw inFile(file, error);
  });
  const readAs = (name: string | undefined): T => {
    try {
      return read(() => whileMemoryLasts(textOf(chunksOf(descriptor), name), TooLarge));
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

/**
 * Streams the transactions of a file, a run's folder or `-` to `consume`.
 * @throws Interrupted if the heap fills up
 */
export const readTransactionFile = <T>(
  argument: string,
  consume: Consumer<T>,
  encoding?: string,
): Promise<Consumed<T> & { readonly file: string }> =>
  readHistoryFile(
    argument,
    encoding,
    (chunks) => readEvents(chunks, "transactions", consume),
    Interrupted,
  );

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

/** Prefixes a `UsageError` with the file name, or `FILE:LINE` if it has a line. */
export const inFile = (file: string, error: unknown): unknown => {
  if (!(error instanceof UsageError)) return error;
  const message = error.message.replace(/^line /, "");
  return new UsageError(`${file}:${/^\d/.test(message) ? "" : " "}${message}`);
};
