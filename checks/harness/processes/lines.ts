/** Splits bytes into lines before decoding them, since a chunk may end inside a character. */

const NEWLINE = 10;

export class Lines {
  readonly #limit: number;
  readonly #onLine: (line: string, isCut: boolean) => void;
  #parts: Buffer[] = [];
  #length = 0;

  /** @param onLine gets a line of more than `limit` bytes early, in pieces that are marked as cut. */
  constructor(limit: number, onLine: (line: string, isCut: boolean) => void) {
    this.#limit = limit;
    this.#onLine = onLine;
  }

  /** Whether bytes follow the last newline. */
  get isInLine(): boolean {
    return this.#length > 0;
  }

  push(chunk: Buffer): void {
    for (let start = 0; start < chunk.length;) {
      const end = chunk.indexOf(NEWLINE, start);
      if (end !== -1 && this.#length === 0) this.#onLine(chunk.toString("utf8", start, end), false);
      else {
        const part = chunk.subarray(start, end === -1 ? chunk.length : end);
        this.#parts.push(part);
        this.#length += part.length;
        if (end !== -1 || this.#length > this.#limit) this.flush();
        if (end === -1) return;
      }
      start = end + 1;
    }
  }

  /** Ends the current line, if it has begun. */
  flush(): void {
    const bytes = Buffer.concat(this.#parts);
    [this.#parts, this.#length] = [[], 0];
    if (bytes.length > 0) this.#onLine(bytes.toString(), bytes.length > this.#limit);
  }
}
