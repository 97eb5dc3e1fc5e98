/** Reads and decodes users' text files, with one-line error messages. */
import { isUtf8 } from "node:buffer";
import { readFileSync } from "node:fs";
import { UsageError } from "../../base/errors.ts";
import { printError } from "../print-error.ts";

/** The text of a file without its byte-order mark. @throws UsageError that names the file */
export const readText = (file: string): string => decoded(bytesOf(file), file);

/**
 * Reads a file leniently, for strings that are only compared with each other. An unknown encoding
 * is read as Latin-1, with a warning: characters may look wrong, but distinct strings stay
 * distinct.
 * @param encoding the file's encoding, if the user gave one.
 * @throws UsageError naming the file.
 */
export const readAnyText = (file: string, encoding?: string): string => {
  const bytes = bytesOf(file);
  if (encoding !== undefined) return decoded(bytes, file, encoding);
  const wide = ofUtf32(bytes);
  if (wide !== null) return wide;
  const hasMark = bytes.toString("utf8", 0, 3) === "\u{feff}";
  if (hasMark || encodingOf(bytes) !== "utf-8" || isUtf8(bytes)) return decoded(bytes, file);
  printError(`${file}: not UTF-8, so it is read as Latin-1`);
  return bytes.toString("latin1");
};

/** Decodes UTF-32, which `TextDecoder` lacks; null if the bytes are something else. */
const ofUtf32 = (bytes: Buffer): string | null => {
  if (bytes.length % 4 !== 0) return null;
  let text = "";
  for (let at = 0; at < bytes.length; at += 4) {
    const code = bytes[0] === 0 ? bytes.readUInt32BE(at) : bytes.readUInt32LE(at);
    if (code > 0x10ffff) return null;
    if (at > 0 || code !== 0xfeff) text += String.fromCodePoint(code);
  }
  return text;
};

const decoded = (bytes: Uint8Array, file: string, encoding: string = encodingOf(bytes)): string => {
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
    const code = error instanceof Error && "code" in error ? error.code : null;
    if (code === "ENOENT") throw new UsageError(`${file}: no such file`);
    if (code === "EISDIR") throw new UsageError(`${file}: a folder, not a file`);
    if (code === "EACCES") throw new UsageError(`${file}: permission denied`);
    throw new UsageError(`${file}: ${error instanceof Error ? error.message : String(error)}`);
  }
};
