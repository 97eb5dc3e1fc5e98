/** Reads users' text files, with errors of one line. */
import { isUtf8 } from "node:buffer";
import { readFileSync } from "node:fs";
import { UsageError } from "../../common/errors.ts";

/** The text of a file without its byte-order mark. @throws UsageError that names the file */
export const readText = (file: string): string => decoded(bytesOf(file), file);

/**
 * Reads a file whose texts are only compared with each other, in any code page too. That is taken
 * for Latin-1: letters may look wrong, but those that differ stay different.
 * @throws UsageError that names the file
 */
export const readAnyText = (file: string): string => {
  const bytes = bytesOf(file);
  const isUnicode = encodingOf(bytes) !== "utf-8" || isUtf8(bytes);
  return isUnicode ? decoded(bytes, file) : bytes.toString("latin1");
};

const decoded = (bytes: Uint8Array, file: string): string => {
  const encoding = encodingOf(bytes);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    throw new UsageError(`${file}: not text in ${encoding.toUpperCase()}`);
  }
};

/**
 * Detects UTF-16, which PowerShell writes with `>`. Without a byte-order mark it is recognised by a
 * zero byte in the first character, since JSON and sources begin with ASCII.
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
    const code = error instanceof Error && "code" in error ? error.code : null;
    if (code === "ENOENT") throw new UsageError(`${file}: no such file`);
    if (code === "EISDIR") throw new UsageError(`${file}: a folder, not a file`);
    if (code === "EACCES") throw new UsageError(`${file}: may not be read`);
    throw new UsageError(`${file}: ${error instanceof Error ? error.message : String(error)}`);
  }
};
