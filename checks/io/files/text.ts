/** Decodes the text of files, histories and logs, whole or chunk by chunk. */
import { isAscii, isUtf8 } from "node:buffer";
import { readFileSync } from "node:fs";
import { UsageError } from "../../base/errors.ts";
import { encodingOf } from "../../base/host/encoding.ts";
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

/** Thrown if a file without a byte-order mark turns out not to be UTF-8. */
export class NotUtf8 extends Error {}

export type Decode = (bytes: Buffer, isLast: boolean) => string;

/**
 * Decodes chunks of bytes to text, and drops a byte-order mark.
 * @param encoding a name for `TextDecoder`, or `bytes` for Latin-1. Default: any UTF.
 */
export function* decodeChunks(chunks: Iterable<Buffer>, encoding?: string): Generator<string> {
  let decode: Decode | undefined;
  for (const bytes of chunks) {
    const isFirst = decode === undefined;
    decode ??= textDecoderFor(bytes, encoding);
    const text = decode(bytes, false);
    yield isFirst ? text.replace(/^\u{feff}/u, "") : text;
  }
  yield decode?.(Buffer.alloc(0), true) ?? "";
}

const textDecoderFor = (head: Buffer, requested: string | undefined): Decode => {
  if (requested === "bytes") return (bytes) => bytes.toString("latin1");
  if (requested === undefined && isUtf32(head)) return utf32(head[0] === 0);

  const encoding = requested ?? encodingOf(head);
  const isGuess =
    requested === undefined && encoding === "utf-8" && head.toString("utf8", 0, 3) !== "\u{feff}";
  const decoder = new TextDecoder(encoding, { fatal: true, ignoreBOM: true });
  let isInCharacter = false;
  return (bytes, isLast) => {
    // Pure ASCII bypasses the decoder, which is several times slower.
    if (encoding === "utf-8" && !isInCharacter && isAscii(bytes)) return bytes.toString("latin1");
    isInCharacter = (bytes.at(-1) ?? 0) >= 0x80;
    try {
      return decoder.decode(bytes, { stream: !isLast });
    } catch {
      throw isGuess ? new NotUtf8() : new UsageError(`not valid ${encoding.toUpperCase()}`);
    }
  };
};

/** Detects UTF-32, in which a first ASCII character or byte-order mark has two zero bytes. */
const isUtf32 = (head: Buffer): boolean =>
  head.length >= 4 && (head.readUInt16LE(0) === 0 || head.readUInt16LE(2) === 0);

/** Decodes UTF-32, which `TextDecoder` lacks. A chunk must not end inside a character. */
const utf32 =
  (isBigEndian: boolean): Decode =>
  (bytes) => {
    try {
      const codes = Array.from({ length: Math.ceil(bytes.length / 4) }, (_, index) =>
        isBigEndian ? bytes.readUInt32BE(4 * index) : bytes.readUInt32LE(4 * index),
      );
      return String.fromCodePoint(...codes);
    } catch {
      throw new UsageError("not valid UTF-32");
    }
  };

/** Chooses a decoder by a log's first bytes. Invalid UTF-8 is read as Latin-1, without an error. */
export const lenientDecoderFor = (head: Buffer, requested: string | undefined): Decode =>
  !isUtf32(head) && (requested ?? encodingOf(head)) === "utf-8"
    ? lenientUtf8()
    : textDecoderFor(head, requested);

/**
 * Decodes UTF-8, and reads invalid bytes as Latin-1. A log line in another encoding must not stop
 * the check, and a replacement character would make distinct strings equal.
 */
const lenientUtf8 = (): Decode => {
  let incomplete: Buffer = Buffer.alloc(0);
  return (more) => {
    const all = incomplete.length === 0 ? more : Buffer.concat([incomplete, more]);
    const end = endOfCharacters(all);
    const bytes = all.subarray(0, end);
    incomplete = all.subarray(end);

    if (isUtf8(bytes)) return bytes.toString();
    return bytes.toString("latin1").replaceAll(/[\x80-\xff]+/g, (run) => {
      const original = Buffer.from(run, "latin1");
      return isUtf8(original) ? original.toString() : run;
    });
  };
};

/** The offset of a final UTF-8 character that may be incomplete; otherwise the buffer's length. */
const endOfCharacters = (bytes: Buffer): number => {
  for (let index = bytes.length - 1; index >= bytes.length - 3 && bytes[index]! >= 0x80; index--)
    if (bytes[index]! >= 0xc0) return index;
  return bytes.length;
};
