/** Reads and decodes users' text files, with one-line error messages. */
import { readFileSync } from "node:fs";
import { UsageError } from "../../base/errors.ts";

/** The text of a file without its byte-order mark. @throws UsageError that names the file */
export const readText = (file: string): string => decoded(bytesOf(file), file);

const decoded = (bytes: Uint8Array, file: string): string => {
  const encoding = encodingOf(bytes);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    throw new UsageError(`${file}: not valid ${encoding.toUpperCase()}`);
  }
};

/**
 * Detects UTF-16, which PowerShell writes with `>`. Without a byte-order mark, it is recognised by
 * a zero byte in the first character, since JSON and source files begin with ASCII.
 */
export const encodingOf = ([first, second]: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" => {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return "utf-16le";
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return "utf-16be";
  return "utf-8";
};

const bytesOf = (file: string): Buffer => {
  try {
    return readFileSync(file);
  } catch (error) {
    throw new UsageError(`${file}: ${whyUnreadable(error)}`);
  }
};

/** Words an error of the file system. */
export const whyUnreadable = (error: unknown): string => {
  const code = error instanceof Error && "code" in error ? error.code : null;
  if (code === "ENOENT") return "no such file";
  if (code === "EISDIR") return "a folder, not a file";
  if (code === "EACCES") return "permission denied";
  return error instanceof Error ? error.message : String(error);
};
