/** Reads Jepsen histories in EDN or JSON, with one-line error messages. */
import { UsageError } from "../../base/errors.ts";
import { entriesOfJson } from "../../histories/formats/json.ts";
import { readEdn } from "../../histories/formats/edn-parser.ts";
import type { Consumed, Consumer } from "../../histories/formats/event.ts";
import { readTransactionRecords } from "../../histories/formats/read-events.ts";
import { printError } from "../print-error.ts";
import { readAnyText } from "./text-file.ts";

/** Parses a history's operations. @throws UsageError naming the file and, if possible, the line */
export const readOperations = (file: string): readonly unknown[] => {
  const text = readAnyText(file);
  if (isJson(text))
    return withFileName(file, () => Array.from(entriesOfJson(text), ({ fields }) => fields));
  const values = withFileName(file, () => readEdn(text));
  // An EDN history is either one list of operations or a sequence of top-level operations.
  const [first] = values;
  return values.length === 1 && Array.isArray(first) ? first : values;
};

/**
 * Streams the transactions of a file, a run's folder or `-` to `consume`.
 * @throws UsageError naming the file and, if possible, the line
 */
export const readTransactionFile = async <T>(
  argument: string,
  consume: Consumer<T>,
): Promise<Consumed<T>> => {
  const records = readOperations(argument);
  return withFileName(argument, () => readTransactionRecords(records, consume));
};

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

/** Reads each file. An invalid file is reported on standard error and skipped. */
export const readEach = <T>(files: readonly string[], read: (file: string) => T): readonly T[] =>
  files.flatMap((file) => {
    try {
      return [read(file)];
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      printError(error.message);
      return [];
    }
  });

/** Runs `read` and prefixes its errors with the file name, or `FILE:LINE` if they have a line. */
export const withFileName = <T>(file: string, read: () => T): T => {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    const message = error.message.replace(/^line /, "");
    throw new UsageError(`${file}:${/^\d/.test(message) ? "" : " "}${message}`);
  }
};

/** Distinguishes JSON from EDN by the first map key: a string in JSON, a keyword in EDN. */
const isJson = (text: string): boolean => /^\s*(?:\[\s*)?\{\s*"/.test(text);
