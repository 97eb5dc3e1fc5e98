/** Lines of a text, for messages. */
import { UsageError } from "../../base/errors.ts";

/** Tells the lines of ascending offsets without counting from the start each time. */
export class LineCounter {
  readonly #text: string;
  /** The offset at which the current line ends; -1 in the last one. */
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

/** Reads a part of a line. @throws UsageError that begins with the number of that line */
export const atLine = <T>(line: number, read: () => T): T => {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    throw new UsageError(error.message.replace(/^\d+:\d+/, String(line)));
  }
};
