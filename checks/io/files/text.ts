/** Decodes the text of files, histories and logs, whole or chunk by chunk. */
import { isAscii, isUtf8 } from "node:buffer";
import { readFileSync } from "node:fs";
import { UsageError } from "../../base/errors.ts";
import { orNull } from "../../base/values.ts";
import { inPath } from "./errors.ts";

/** The text of a file without its byte-order mark. @throws UsageError that names the file */
export const readText = (file: string): string =>
  inPath(file, () => {
    const bytes = readFileSync(file);
    return [...decodeChunks([bytes], encodingOf(bytes))].join("");
  });

/** The text of a file that may be deleted or replaced at any time; null if it cannot be read. */
export const textAt = (file: string): string | null => orNull(() => readFileSync(file, "utf8"));

/**
 * Detects UTF-16, which PowerShell writes with `>`. Without a byte-order mark, it is recognised by
 * a zero byte in the first character, since JSON and source files begin with ASCII.
 */
export const encodingOf = ([first, second]: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" => {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return "utf-16le";
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return "utf-16be";
  return "utf-8";
};

/** Thrown if a file without a byte-order mark turns out not to be UTF-8. */
export class NotUtf8 extends Error {}

export type Decode = (bytes: Buffer, isLast: boolean) => string;

/**
 * Yields the text without a byte-order mark.
 * @param encoding a name for `TextDecoder`, or `bytes` for Latin-1. Default: any UTF.
 */
export function* decodeChunks(chunks: Iterable<Buffer>, encoding?: string): Generator<string> {
  let decode: Decode | undefined;
  for (const bytes of chunks) {
    if (decode !== undefined) yield decode(bytes, false);
    else yield (decode = textDecoderFor(bytes, encoding))(bytes, false).replace(/^\u{feff}/u, "");
  }
  yield decode?.(Buffer.alloc(0), true) ?? "";
}

const textDecoderFor = (head: Buffer, named: string | undefined): Decode => {
  if (named === "bytes") return (bytes) => bytes.toString("latin1");
  if (named === undefined && isUtf32(head)) return utf32(head[0] === 0);
  const encoding = named ?? encodingOf(head);
  const isGuess =
    named === undefined && encoding === "utf-8" && head.toString("utf8", 0, 3) !== "\u{feff}";
  const decoder = new TextDecoder(encoding, { fatal: true, ignoreBOM: true });
  let isInCharacter = false;
  return (bytes, isLast) => {
    // ASCII is copied, which is several times faster.
    if (encoding === "utf-8" && !isInCharacter && isAscii(bytes)) return bytes.toString("latin1");
    isInCharacter = (bytes.at(-1) ?? 0) >= 0x80;
    try {
      return decoder.decode(bytes, { stream: !isLast });
    } catch {
      throw isGuess ? new NotUtf8() : new UsageError(`not valid ${encoding.toUpperCase()}`);
    }
  };
};

/** A text starts with ASCII or a byte-order mark, so half of its first four bytes are zero. */
const isUtf32 = (head: Buffer): boolean =>
  head.length >= 4 && (head.readUInt16LE(0) === 0 || head.readUInt16LE(2) === 0);

/** Decodes UTF-32, which `TextDecoder` lacks. Chunks of a file end between its characters. */
const utf32 =
  (isBigEndian: boolean): Decode =>
  (bytes) => {
    try {
      const codes = Array.from({ length: Math.ceil(bytes.length / 4) }, (_, at) =>
        isBigEndian ? bytes.readUInt32BE(4 * at) : bytes.readUInt32LE(4 * at),
      );
      return String.fromCodePoint(...codes);
    } catch {
      throw new UsageError("not valid UTF-32");
    }
  };

/** Like `textDecoderFor`, for text that must be read on even where it is not UTF-8. */
export const lenientDecoderFor = (head: Buffer, named: string | undefined): Decode =>
  !isUtf32(head) && (named ?? encodingOf(head)) === "utf-8"
    ? lenientUtf8()
    : textDecoderFor(head, named);

/**
 * Decodes UTF-8, and as Latin-1 what is not: another logger's encoding must not stop the check, and
 * a replacement character would make distinct strings equal.
 */
const lenientUtf8 = (): Decode => {
  let held: Buffer = Buffer.alloc(0);
  return (more) => {
    const all = held.length === 0 ? more : Buffer.concat([held, more]);
    const end = endOfCharacters(all);
    const bytes = all.subarray(0, end);
    held = all.subarray(end);
    if (isUtf8(bytes)) return bytes.toString();
    return bytes.toString("latin1").replaceAll(/[\x80-\xff]+/g, (run) => {
      const original = Buffer.from(run, "latin1");
      return isUtf8(original) ? original.toString() : run;
    });
  };
};

/** The offset of a last character that may continue in the next bytes; else the length. */
const endOfCharacters = (bytes: Buffer): number => {
  for (let at = bytes.length - 1; at >= bytes.length - 3 && bytes[at]! >= 0x80; at--)
    if (bytes[at]! >= 0xc0) return at;
  return bytes.length;
};
