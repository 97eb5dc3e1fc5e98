/** Recognises the encoding of a text file. */
import { readFileSync } from "node:fs";

/**
 * Detects UTF-16, which PowerShell writes with `>`. Without a byte-order mark, it is recognised by
 * a zero byte in the first character, since JSON and source files begin with ASCII.
 */
export const encodingOf = ([first, second]: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" => {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return "utf-16le";
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return "utf-16be";
  return "utf-8";
};

/** Reads a file in UTF-8 or UTF-16. As in Node, an invalid byte becomes U+FFFD and is no error. */
export const readLeniently = (file: string): string => {
  const bytes = readFileSync(file);
  return new TextDecoder(encodingOf(bytes)).decode(bytes);
};
