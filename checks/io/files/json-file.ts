/** Reads JSON documents from files, with one-line error messages. */
import { Either, ParseResult, Schema as S } from "@effect/schema";
import { UsageError } from "../../base/errors.ts";
import { readText } from "./text.ts";

export interface JsonFile {
  readonly file: string;
  readonly text: string;
  readonly value: unknown;
}

export const readJson = (file: string): JsonFile => {
  const text = readText(file);
  try {
    return { file, text, value: JSON.parse(text) };
  } catch {
    const place = syntaxErrorPosition(text);
    throw new UsageError(`${file}${place === null ? "" : `:${place}`}: not JSON`);
  }
};

/** Decodes a document with a schema. @throws UsageError that names file, line and field */
export const decodedAs = <A, I>(schema: S.Schema<A, I>, { file, text, value }: JsonFile): A => {
  const decoded = S.decodeUnknownEither(schema)(value);
  if (Either.isLeft(decoded)) throw new UsageError(`${file}${faultIn(text, decoded.left)}`);
  return decoded.right;
};

const faultIn = (text: string, error: ParseResult.ParseError): string => {
  const [issue] = ParseResult.ArrayFormatter.formatErrorSync(error);
  const path = issue?.path ?? [];
  const message = (issue?.message ?? "").replaceAll(/\s+/g, " ");
  return `:${lineOfValue(text, path)}: ${pathText(path)}: ${message}`;
};

/** Formats a path as `counterexample.steps[2].action`. */
const pathText = (path: readonly PropertyKey[]): string =>
  path
    .map((part) => (typeof part === "number" ? `[${part}]` : `.${String(part)}`))
    .join("")
    .replace(/^\./, "");

// Locates syntax errors and values in JSON text, since `JSON.parse` gives no lines or positions of
// fields.

type Path = readonly PropertyKey[];

const space = /[ \t\r\n]*/y;
// JSON forbids control characters in strings, so the pattern has to name them.
// oxlint-disable-next-line no-control-regex
const string = /"(?:[^"\\\u0000-\u001f]|\\(?:["\\/bfnrt]|u[\da-fA-F]{4}))*"/y;
const scalar = new RegExp(
  `${string.source}|true|false|null|-?(?:0|[1-9]\\d*)(?:\\.\\d+)?(?:[eE][+-]?\\d+)?`,
  "y",
);

/** The `line:column` of the first syntax error; null if the text is valid JSON. */
export const syntaxErrorPosition = (text: string): string | null => {
  const reader = new Reader(text, null);
  try {
    reader.whole();
    return null;
  } catch {
    return reader.place();
  }
};

/** The line of the value at a path, or of the nearest enclosing value that exists. */
export const lineOfValue = (text: string, path: Path): number => {
  const reader = new Reader(text, path.map(String));
  try {
    reader.whole();
  } catch {
    // Stack overflow on deeply nested JSON: report the position of the last value found.
  }
  return lineAt(text, reader.found);
};

const lineAt = (text: string, at: number): number => text.slice(0, at).split("\n").length;

class Reader {
  /** The text offset of the deepest value found so far along the JSON path. */
  found = 0;
  readonly #text: string;
  readonly #path: readonly string[] | null;
  #at = 0;

  constructor(text: string, path: readonly string[] | null) {
    this.#text = text;
    this.#path = path;
  }

  whole(): void {
    this.#value(0);
    this.#take(space);
    if (this.#at < this.#text.length) throw new SyntaxError();
  }

  place(): string {
    const before = this.#text.slice(0, this.#at);
    return `${lineAt(this.#text, this.#at)}:${this.#at - before.lastIndexOf("\n")}`;
  }

  /** @param depth the number of JSON path segments matched so far; -1 if off the path. */
  #value(depth: number): void {
    this.#take(space);
    if (depth >= 0) this.found = this.#at;
    const first = this.#text[this.#at];
    if (first === "{") this.#items("}", depth, () => this.#name());
    else if (first === "[") this.#items("]", depth, (index) => String(index));
    else this.#take(scalar, true);
  }

  #items(end: string, depth: number, name: (index: number) => string): void {
    this.#at++;
    this.#take(space);
    for (let index = 0; this.#text[this.#at] !== end; index++) {
      if (index > 0) this.#take(/,/y, true);
      this.#take(space);
      const here = name(index);
      const onPath = depth >= 0 && this.#path?.[depth] === here;
      this.#value(onPath ? depth + 1 : -1);
      this.#take(space);
    }
    this.#at++;
  }

  #name(): string {
    const name = this.#take(string, true);
    this.#take(space);
    this.#take(/:/y, true);
    return String(JSON.parse(name));
  }

  #take(pattern: RegExp, required = false): string {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#text)?.[0];
    if (found === undefined && required) throw new SyntaxError();
    this.#at += found?.length ?? 0;
    return found ?? "";
  }
}
