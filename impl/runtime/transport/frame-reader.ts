/** Splits a stream of bytes into frames. */
import { bodyAt, HEADER_BYTES, textOf, wordAt } from "../frames.ts";

export class FrameReader {
  /** The largest body that is accepted. */
  limit: number;
  #chunks: Uint8Array[] = [];
  #length = 0;
  /** How many bytes must be there before it is worth joining the chunks. */
  #needed = HEADER_BYTES;

  constructor(limit: number) {
    this.limit = limit;
  }

  /**
   * Passes on the text of each frame that is now complete.
   * @throws Error for a malformed frame; for a wrong length, before its body has arrived
   */
  read(chunk: Uint8Array, take: (text: string) => void): void {
    this.#chunks.push(chunk);
    this.#length += chunk.length;
    if (this.#length < this.#needed) return;
    const bytes = this.#chunks.length === 1 ? chunk : Buffer.concat(this.#chunks);
    let start = 0;
    while (bytes.length - start >= (this.#needed = this.#sizeAt(bytes, start))) {
      const body = bodyAt(bytes, start);
      if (body === null) throw new Error("a frame fails its CRC");
      start += this.#needed;
      take(textOf(body));
    }
    this.#length = bytes.length - start;
    this.#chunks = this.#length === 0 ? [] : [bytes.subarray(start)];
  }

  #sizeAt(bytes: Uint8Array, start: number): number {
    if (bytes.length - start < HEADER_BYTES) return HEADER_BYTES;
    const length = wordAt(bytes, start);
    if (length === 0 || length > this.limit)
      throw new Error(`a frame has the length ${length}, not 1 to ${this.limit}`);
    return HEADER_BYTES + length;
  }
}
