/** Turns errors of file operations into usage errors that name the file or the option. */
import { faultyLineOf, rewordUsageError, UsageError } from "../../base/errors.ts";

const messageIn = (error: unknown): string =>
  Error.isError(error) ? error.message : String(error);

/** Runs a file operation. @throws UsageError with the message `OPTION: WHY` if it fails */
export const forOption = <T>(
  option: string,
  act: () => T,
  why: string | typeof messageIn = messageIn,
): T => {
  try {
    return act();
  } catch (error) {
    throw new UsageError(`${option}: ${typeof why === "string" ? why : why(error)}`);
  }
};

/** Runs a file operation. @throws UsageError that names the path */
export const inPath = <T>(path: string, act: () => T): T => forOption(path, act, whyUnreadable);

/** Describes a file system error in a few words, such as "no such file". */
export const whyUnreadable = (error: unknown): string => {
  const code = Error.isError(error) && "code" in error ? error.code : null;
  if (code === "ENOENT") return "no such file";
  if (code === "EISDIR") return "a folder, not a file";
  if (code === "EACCES") return "permission denied";
  return messageIn(error);
};

/** Prefixes a message with the file name. A parser's `LINE: ...` becomes `FILE:LINE: ...`. */
const withFileName = (file: string, message: string): string =>
  `${file}:${/^\d/.test(message) ? "" : " "}${message}`;

/** Prefixes the message of a `UsageError` with a file name. Other errors are returned unchanged. */
export const inFile = (file: string, error: unknown): unknown => {
  if (!(error instanceof UsageError)) return error;
  const faulty = faultyLineOf(error);
  return new UsageError(
    faulty ? `${file}:${faulty.line}: ${faulty.problem}` : withFileName(file, error.message),
  );
};

/** Runs a check of a file's content, and prefixes any `UsageError` with the file's name. */
export const withinFile = <T>(file: string, act: () => T): T =>
  rewordUsageError(act, (message) => withFileName(file, message));
