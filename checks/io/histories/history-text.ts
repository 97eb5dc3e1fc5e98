/** Decodes the bytes of a history, chunk by chunk. */
import { isAscii } from "node:buffer";
import { UsageError } from "../../base/errors.ts";
import { encodingOf } from "../files/text-file.ts";

/** Thrown if a file without a byte-order mark turns out not to be UTF-8. */
export class NotUtf8 extends Error {}

export type Decode = (bytes: Buffer, isLast: boolean) => string;

/**
 * Yields the text without a byte-order mark.
 * @param encoding a name for `TextDecoder`, or `bytes` for Latin-1. Default: any UTF.
 */
export function* textOf(chunks: Iterable<Buffer>, encoding?: string): Generator<string> {
  let decode: Decode | undefined;
  for (const bytes of chunks) {
    if (decode !== undefined) yield decode(bytes, false);
    else yield (decode = decoderOf(bytes, encoding))(bytes, false).replace(/^\u{feff}/u, "");
  }
  yield decode?.(Buffer.alloc(0), true) ?? "";
}

export const decoderOf = (head: Buffer, named: string | undefined): Decode => {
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

/** A history starts with ASCII or a byte-order mark, so half of its first four bytes are zero. */
export const isUtf32 = (head: Buffer): boolean =>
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
