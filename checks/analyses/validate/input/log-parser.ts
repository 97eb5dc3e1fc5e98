/** Parses the text of a log, chunk by chunk: a JSON object on each line, among other output. */
import { UsageError } from "../../../base/errors.ts";
import { briefly } from "../../../histories/formats/entry.ts";
import { endOfObject, parsed } from "../../../histories/formats/json.ts";
import { MAX_DEPTH, MAX_RECORD, TOO_LONG } from "../../../histories/formats/limits.ts";
import type { ParsedLine } from "../../../results/log.ts";

/** Fields of the standard format, by which a piece of one of its lines is recognised. */
const FIELDS = new Set(["node", "seq", "on", "fields", "sends", "state", "steps"]);

const OBJECT = /\{\s*"/;
/** A field's name in JSON, or in an object as Python or JavaScript prints it. */
const FIELD = /["']([\w.@-]{1,40})["']\s*:|\{\s*(\w{1,40}):/g;

export class LogParser {
  /** The number of complete lines so far. */
  lines = 0;
  readonly #name: string;
  readonly #warn: (warning: string) => void;
  /** The start of a line whose end has not arrived. */
  #partial = "";
  #lastObject: object | null = null;

  constructor(name: string, warn: (warning: string) => void) {
    this.#name = name;
    this.#warn = warn;
  }

  /** The lines that a chunk completes, except blank ones. @throws UsageError with file and line */
  push(chunk: string): ParsedLine[] {
    const texts = chunk.split("\n");
    texts[0] = this.#partial + texts[0];
    if (texts[0].length > MAX_RECORD)
      throw new UsageError(`${this.#name}:${this.lines + 1}: ${TOO_LONG}`);
    this.#partial = texts.pop()!;
    const batch: ParsedLine[] = [];
    for (const text of texts) this.#parse(text.trim(), batch, false);
    return batch;
  }

  /** The last line, if it has no line break. One that stops inside its object is left out. */
  end(): ParsedLine[] {
    const batch: ParsedLine[] = [];
    if (this.#partial !== "") this.#parse(this.#partial.trim(), batch, true);
    this.#partial = "";
    return batch;
  }

  #parse(text: string, batch: ParsedLine[], isLast: boolean): void {
    const number = ++this.lines;
    if (text === "") return;
    const value = this.#objectIn(text);
    if (value !== null) this.#lastObject = value;
    if (value !== null || !this.#isDamaged(text))
      batch.push({ number, value: value ?? undefined, text });
    else if (isLast && this.#endOfObject(text, Math.max(0, text.indexOf("{"))) === -1)
      this.#warn(`${this.#name}:${number}: the last line is cut off, and is ignored`);
    else throw new UsageError(`${this.#name}:${number}: ${whyDamaged(text)}`);
  }

  /** The line's object, without what a logger has put around it, such as a timestamp. */
  #objectIn(text: string): object | null {
    const [start, end] = [text.search(OBJECT), text.lastIndexOf("}") + 1];
    if (start === -1 || end < start) return null;
    const isBare = start === 0 && end === text.length;
    if (!isBare && [text.slice(0, start), text.slice(end)].some((rest) => this.#isPiece(rest)))
      return null;
    if (end - start > 2 * MAX_DEPTH && this.#endOfObject(text, start) !== end) return null;
    return parsed(text.slice(start, end), true);
  }

  /** Whether a line without a valid object may be a node's. */
  #isDamaged(text: string): boolean {
    return this.#isPiece(text) || (this.#lastObject === null && OBJECT.test(text));
  }

  /** Whether a text starts an object, has a field of the log's lines, or has a gap of zeros. */
  #isPiece(text: string): boolean {
    const isKnown = (name = ""): boolean =>
      FIELDS.has(name) || Object.hasOwn(this.#lastObject ?? {}, name);
    if (text.startsWith('{"') || text.includes("\0")) return true;
    for (const [, quoted, bare] of text.matchAll(FIELD)) if (isKnown(quoted ?? bare)) return true;
    return false;
  }

  #endOfObject(text: string, start: number): number {
    try {
      return endOfObject(text, start, this.lines);
    } catch (error) {
      throw error instanceof UsageError ? new UsageError(`${this.#name}:${error.message}`) : error;
    }
  }
}

const whyDamaged = (text: string): string => {
  if (text.includes("\0")) return "zero bytes: the file is binary, or has lost lines here";
  if (/\}\r\s*\{/.test(text)) return "lines end in CR alone: convert them to LF or CRLF";
  const damaged = `a damaged line: expected one whole JSON object, actual ${briefly(text)}`;
  try {
    if (OBJECT.test(text)) JSON.parse(text.slice(text.search(OBJECT)));
    return damaged;
  } catch (error) {
    return `${damaged} (${(error as Error).message.replace(/ is not valid JSON| \(line.*/, "")})`;
  }
};
