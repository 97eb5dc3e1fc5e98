/** Turns errors of file operations into usage errors that name the file or the option. */
import { UsageError } from "../../base/errors.ts";

const messageIn = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);

/** Runs a file operation. @throws UsageError that says `why`, after `option`, if it fails */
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

/** Words an error of the file system. */
export const whyUnreadable = (error: unknown): string => {
  const code = error instanceof Error && "code" in error ? error.code : null;
  if (code === "ENOENT") return "no such file";
  if (code === "EISDIR") return "a folder, not a file";
  if (code === "EACCES") return "permission denied";
  return messageIn(error);
};

/** Prefixes a `UsageError` with the file name, or `FILE:LINE` if it has a line. */
export const inFile = (file: string, error: unknown): unknown => {
  if (!(error instanceof UsageError)) return error;
  const message = error.message.replace(/^line /, "");
  return new UsageError(`${file}:${/^\d/.test(message) ? "" : " "}${message}`);
};

/** Runs a check of a file's content. @throws UsageError with the prefix of `inFile` */
export const withinFile = <T>(file: string, act: () => T): T => {
  try {
    return act();
  } catch (error) {
    throw inFile(file, error);
  }
};
