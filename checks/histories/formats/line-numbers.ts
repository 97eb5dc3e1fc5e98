/** Line numbers for parse errors. */
import { UsageError } from "../../base/errors.ts";

/** Converts ascending offsets to line numbers incrementally, without rescanning the text. */
export class LineCounter {
  readonly #text: string;
  /** The offset of the end of the current line; -1 on the last line. */
  #end: number;
  #line = 1;

  constructor(text: string) {
    this.#text = text;
    this.#end = text.indexOf("\n");
  }

  lineAt(offset: number): number {
    while (this.#end !== -1 && this.#end < offset) {
      this.#line++;
      this.#end = this.#text.indexOf("\n", this.#end + 1);
    }
    return this.#line;
  }
}

/** Runs a parser on part of a line, and prefixes its `UsageError` with that line's number. */
export const atLine = <T>(line: number, read: () => T): T => {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    throw new UsageError(error.message.replace(/^\d+:\d+/, String(line)));
  }
};
