/** A sliding window over a text that arrives in chunks, and may be too long for one string. */
import { UsageError } from "../../base/errors.ts";
import { MAX_RECORD, TOO_LONG } from "./limits.ts";

export class TextWindow {
  /** The part in view, with `\n` for every line ending. */
  text = "";
  /** Whether the view reaches the end of the whole text. */
  isLast = false;
  /** Where the line last asked for ends, or else the view. */
  lineEnd = 0;
  readonly #chunks: Iterator<string>;
  #endsInReturn = false;
  /** The line last asked for, and its start. It may start before the view. */
  #line = 1;
  #lineStart = 0;

  constructor(chunks: Iterable<string>) {
    this.#chunks = chunks[Symbol.iterator]();
    this.slide(0);
  }

  /**
   * Drops the text before `from`, and at least doubles the rest, so that parsing a long record
   * again after each slide takes linear time in all.
   * @throws UsageError if the rest is too long for a record
   */
  slide(from: number): void {
    const line = this.lineAt(from);
    const rest = this.text.slice(from);
    if (rest.length > MAX_RECORD) throw new UsageError(`${line}: ${TOO_LONG}`);
    const parts = [rest];
    const wanted = Math.min(rest.length, MAX_RECORD - rest.length);
    for (let added = 0; added <= wanted && !this.isLast;) {
      const chunk = this.#chunks.next();
      if (chunk.done === true) this.isLast = true;
      else added += parts[parts.push(this.#withNewlines(chunk.value)) - 1]!.length;
    }
    this.text = parts.join("");
    this.#lineStart -= from;
    this.lineEnd = this.#endOfLine(0);
  }

  /** The number of the line at an offset. Offsets must not decrease. */
  lineAt(offset: number): number {
    while (this.lineEnd < offset) {
      this.#line++;
      this.#lineStart = this.lineEnd + 1;
      this.lineEnd = this.#endOfLine(this.#lineStart);
    }
    return this.#line;
  }

  /** `LINE:COLUMN` of an offset. Offsets must not decrease. */
  positionOf(offset: number): string {
    return `${this.lineAt(offset)}:${offset - this.#lineStart + 1}`;
  }

  #endOfLine(from: number): number {
    const end = this.text.indexOf("\n", from);
    return end === -1 ? this.text.length : end;
  }

  #withNewlines(chunk: string): string {
    if (chunk === "") return chunk;
    const rest = this.#endsInReturn && chunk.startsWith("\n") ? chunk.slice(1) : chunk;
    this.#endsInReturn = chunk.endsWith("\r");
    return rest.includes("\r") ? rest.replaceAll(/\r\n?/g, "\n") : rest;
  }
}
