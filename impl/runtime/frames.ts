/** The framing of connections and files: the body's length, its CRC-32, and the body. */
import { crc32 } from "node:zlib";

export const HEADER_BYTES = 8;

/** Encoding about this many characters takes a few milliseconds. */
const SLICE_LENGTH = 2 ** 19;

/**
 * @param words 32-bit numbers that precede the text in the body
 * @param seed starts the CRC, so that the frame is valid only where the reader has the same seed
 */
export const frameOf = (text: string, words: readonly number[] = [], seed = 0): Uint8Array => {
  const start = HEADER_BYTES + 4 * words.length;
  const frame = Buffer.allocUnsafe(start + Buffer.byteLength(text));
  words.forEach((word, at) => frame.writeUInt32BE(word, HEADER_BYTES + 4 * at));
  frame.write(text, start);
  frame.writeUInt32BE(frame.length - HEADER_BYTES, 0);
  frame.writeUInt32BE(crc32(frame.subarray(HEADER_BYTES), seed), 4);
  return frame;
};

/** Reads a 32-bit number, such as the length at the start of a frame. */
export const wordAt = (bytes: Uint8Array, at: number): number =>
  ((bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!) >>> 0;

/** The body of the frame at `start`; null if it is cut off or damaged. */
export const bodyAt = (bytes: Uint8Array, start: number, seed = 0): Uint8Array | null => {
  const length = wordAt(bytes, start);
  const end = start + HEADER_BYTES + length;
  // A run of zeros would pass as an empty frame, since the CRC of nothing is 0.
  if (length === 0 || end > bytes.length) return null;
  const body = bytes.subarray(start + HEADER_BYTES, end);
  return crc32(body, seed) === wordAt(bytes, start + 4) ? body : null;
};

export const textOf = ({ buffer, byteOffset, length }: Uint8Array): string =>
  Buffer.from(buffer, byteOffset, length).toString();

/** Lazily encodes values as JSON arrays of a bounded length. A longer value is alone in its array. */
export function* slicesOf<Value>(
  values: readonly Value[],
  jsonOf: (value: Value) => string,
): Generator<string> {
  let slice = "";
  for (const value of values) {
    const json = jsonOf(value);
    if (slice !== "" && slice.length + json.length > SLICE_LENGTH) {
      yield `[${slice}]`;
      slice = "";
    }
    slice = slice === "" ? json : `${slice},${json}`;
  }
  if (slice !== "") yield `[${slice}]`;
}
