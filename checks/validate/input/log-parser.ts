/**
 * A streaming parser that finds the JSON objects in the text of a log. Real logs mix such objects
 * with prefixes, the output of other loggers, container records and pretty-printed JSON.
 *
 * A line without an object is passed on as text. But a line that looks like a fragment of a node's
 * object is an error, since skipping it would silently drop a step.
 */
import { rewordUsageError, UsageError } from "../../base/errors.ts";
import { excerptForError } from "../../histories/formats/entry.ts";
import { endOfObject } from "../../histories/formats/json.ts";
import { MAX_RECORD, TOO_LONG } from "../../histories/formats/limits.ts";
import { type LogCaveat, logCaveat } from "../../results/log-caveats.ts";
import type { ParsedLine } from "../../results/log.ts";
import { JSON_OBJECT_START, splitAtObjects } from "./embedded.ts";
import { type ContainerRecord, parseCriRecord, parseJsonRecord } from "./container-records.ts";
import { beginsJsonBlock, JsonBlock } from "./json-block.ts";

/** Field names of the standard log format. Invalid JSON that has such a field is a damaged line. */
const FIELDS = new Set(["node", "seq", "on", "fields", "sends", "state", "steps"]);

/** Matches a field name in JSON, or in an object as Python or JavaScript prints it. */
const FIELD = /["']([\w.@-]{1,40})["']\s*:|\{\s*(\w{1,40}):/g;

/** The beginning of a line that a container runtime has split over several records. */
interface UnfinishedLine {
  readonly number: number;
  readonly text: string;
  /**
   * A container runtime may split a long line of output over several log records. True if `text` is
   * known to be one such line, which the end of the log may have cut off. False if the parser only
   * guessed that the records belong together, because they seemed to continue a JSON object.
   */
  readonly isOneLine: boolean;
}

/** Receives each warning about a log, with its caveat for a pass, or null if no line is lost. */
export type Warn = (warning: string, caveat: LogCaveat | null) => void;

export class LogParser {
  /** The number of complete lines so far. */
  lines = 0;
  readonly #name: string;
  readonly #warn: Warn;
  /** The start of a line whose end has not arrived. */
  #partial = "";
  #lastObject: object | null = null;
  #block: JsonBlock | null = null;
  /** The unfinished line of each container stream, such as `stdout`. */
  readonly #unfinished = new Map<string, UnfinishedLine>();
  /** A second parser, for the program output that is extracted from container records. */
  #inner: LogParser | undefined;

  constructor(name: string, warn: Warn) {
    this.#name = name;
    this.#warn = warn;
  }

  /**
   * Adds a chunk of text, and returns the non-blank lines that it completes.
   * @throws UsageError with file name and line number, for a damaged or overlong line.
   */
  push(chunk: string): ParsedLine[] {
    const texts = chunk.split("\n");
    texts[0] = this.#partial + texts[0];
    if (texts[0].length > MAX_RECORD) throw this.#errorAt(this.lines + 1, TOO_LONG);
    this.#partial = texts.pop()!;

    const batch: ParsedLine[] = [];
    for (const text of texts) this.#addLine(text, ++this.lines, batch, false);
    return batch;
  }

  /**
   * Ends the input, and returns the lines that are still buffered. A last line that is cut off
   * inside its object is dropped with a warning.
   */
  end(): ParsedLine[] {
    const batch: ParsedLine[] = [];
    if (this.#partial !== "") this.#addLine(this.#partial, ++this.lines, batch, true);
    this.#partial = "";

    if (this.#block !== null && this.#block.held.length === 0)
      this.#warn(
        `${this.#name}: the log ends inside an array, so it may be cut off`,
        logCaveat("cut-off-log", this.#name),
      );
    this.#leaveBlock(batch);

    for (const { text, number, isOneLine } of this.#unfinished.values())
      this.#inner!.#addLine(text, number, batch, isOneLine);
    this.#unfinished.clear();
    return [...batch, ...(this.#inner?.end() ?? [])];
  }

  #addLine(line: string, number: number, batch: ParsedLine[], isLast: boolean): void {
    const record = parseCriRecord(line);
    if (record !== null) {
      const end = isLast ? "partial" : record.end;
      return this.#unwrap({ ...record, end }, number, batch);
    }

    const text = line.trim();
    if (text === "") return;
    if (this.#block !== null && this.#addToBlock(text, number, batch)) return;
    if (beginsJsonBlock(text)) {
      this.#block = new JsonBlock();
      if (this.#addToBlock(text, number, batch)) return;
    }
    this.#parse(text, number, batch, isLast);
  }

  #addToBlock(text: string, number: number, batch: ParsedLine[]): boolean {
    const block = this.#block!;
    const objects = block.add(text, number);
    if (block.size > MAX_RECORD) throw this.#errorAt(number, TOO_LONG);
    for (const [object, first] of objects ?? []) this.#parse(object, first, batch, false);
    if (objects === null || !block.isOpen) this.#leaveBlock(batch);
    return objects !== null;
  }

  /**
   * Stops collecting multi-line JSON. The lines of an unclosed object are parsed individually,
   * since they are either another logger's output or damaged.
   */
  #leaveBlock(batch: ParsedLine[]): void {
    for (const [text, number] of this.#block?.held ?? []) this.#parse(text, number, batch, false);
    this.#block = null;
  }

  #parse(text: string, number: number, batch: ParsedLine[], isLast: boolean): void {
    const objects = this.#objectsIn(text, number);
    const value = objects.at(-1);
    if (value !== undefined) this.#lastObject = value;

    const record =
      objects.length === 1 ? this.#withFileName(() => parseJsonRecord(value, number)) : null;
    if (record !== null) this.#unwrap(record, number, batch, value);
    else if (objects.length > 1) batch.push({ number, value, text, before: objects.slice(0, -1) });
    else if (value !== undefined || !this.#isDamaged(text)) batch.push({ number, value, text });
    else if (isLast && this.#isUnclosed(text, number))
      this.#warn(
        `${this.#name}:${number}: the last line is cut off, and is ignored`,
        logCaveat("cut-off-log", this.#name),
      );
    else throw this.#errorAt(number, whyDamaged(text));
  }

  /**
   * Parses the program output in a container record. A line that spans several records is joined
   * first, and gets the line number of its first record.
   */
  #unwrap(record: ContainerRecord, last: number, batch: ParsedLine[], wrapper?: object): void {
    const { stream, end } = record;
    const { number, text: start } = this.#unfinished.get(stream) ?? { number: last, text: "" };
    const text = start + record.text;
    this.#inner ??= new LogParser(this.#name, this.#warn);
    const inner = this.#inner;
    if (text.length > MAX_RECORD) throw this.#errorAt(number, TOO_LONG);
    if (end === "partial" || (end === "unknown" && this.#endsInObject(text, number))) {
      this.#unfinished.set(stream, { number, text, isOneLine: end === "partial" || start === "" });
      return;
    }

    this.#unfinished.delete(stream);
    const lines: ParsedLine[] = [];
    for (const line of text.split("\n")) inner.#addLine(line, number, lines, false);
    for (const line of lines)
      batch.push(wrapper && start === "" && lines.length === 1 ? { ...line, wrapper } : line);
  }

  /**
   * Returns the JSON objects in a line, without the surrounding text. Returns no objects if the
   * surrounding text suggests that the line is damaged.
   */
  #objectsIn(text: string, number: number): readonly object[] {
    const { objects, rests } = this.#withFileName(() => splitAtObjects(text, number));
    // `rests` holds the text before, between and after the line's JSON objects. An empty text
    // between two objects, as in `{...}{...}`, counts as damage: a line break was lost.
    const isBroken = (rest: string, at: number): boolean =>
      rest === "" ? at > 0 && at < objects.length : this.#isFragment(rest);
    return objects.length === 0 || rests.some(isBroken) ? [] : objects;
  }

  /**
   * Whether a log line without a valid JSON object looks like a corrupted record of a node, rather
   * than unrelated output.
   */
  #isDamaged(text: string): boolean {
    return this.#isFragment(text) || (this.#lastObject === null && JSON_OBJECT_START.test(text));
  }

  /**
   * Whether a text looks like a fragment of a node's line: it starts a JSON object, names a known
   * field, or contains zero bytes, as a file may after a crash.
   */
  #isFragment(text: string): boolean {
    const isKnown = (name = ""): boolean =>
      FIELDS.has(name) || Object.hasOwn(this.#lastObject ?? {}, name);
    if (text.startsWith('{"') || text.includes("\0")) return true;
    for (const [, quoted, bare] of text.matchAll(FIELD)) if (isKnown(quoted ?? bare)) return true;
    return false;
  }

  #endsInObject(text: string, number: number): boolean {
    const rest = this.#withFileName(() => splitAtObjects(text, number)).rests.at(-1)!;
    return rest.includes("{") && this.#isUnclosed(rest, number);
  }

  #isUnclosed(text: string, number: number): boolean {
    return (
      this.#withFileName(() => endOfObject(text, Math.max(0, text.indexOf("{")), number)) === -1
    );
  }

  #withFileName<T>(read: () => T): T {
    return rewordUsageError(read, (message) => `${this.#name}:${message}`);
  }

  #errorAt(number: number, message: string): UsageError {
    return new UsageError(`${this.#name}:${number}: ${message}`);
  }
}

const whyDamaged = (text: string): string => {
  if (text.includes("\0")) return "zero bytes: the file is binary, or has lost lines here";
  if (/\}\r\s*\{/.test(text)) return "lines end in CR alone: convert them to LF or CRLF";
  const damaged = `a damaged line: expected one whole JSON object, actual ${excerptForError(text)}`;
  try {
    if (JSON_OBJECT_START.test(text)) JSON.parse(text.slice(text.search(JSON_OBJECT_START)));
    return damaged;
  } catch (error) {
    return `${damaged} (${(error as Error).message.replace(/ is not valid JSON| \(line.*/, "")})`;
  }
};
