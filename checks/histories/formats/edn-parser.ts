/**
 * Parses EDN, the Clojure data notation in which Jepsen stores histories.
 *
 * The result is JSON-like: keywords, symbols and characters become strings (`:ok` is `"ok"`),
 * vectors, lists and sets become arrays, maps become records, and tags are dropped. Integers beyond
 * 2^53 become `bigint`; ratios and decimals become the nearest `number`.
 */
import { UsageError } from "../../base/errors.ts";
import { characterNamed, unescaped, valueOfWord } from "./edn-words.ts";

/** JSON-like data, plus `bigint`: no class instances, functions or `undefined`. */
export type Plain =
  | null
  | boolean
  | number
  | bigint
  | string
  | readonly Plain[]
  | { readonly [key: string]: Plain };

/**
 * Parses all top-level EDN values of a text. A collection used as a map key is kept as source text.
 * @throws UsageError with the prefix `LINE:COLUMN: `
 */
export const readEdn = (text: string): readonly Plain[] =>
  Array.from(new Reader(text).values(0), ({ value }) => value);

/**
 * Streams the top-level EDN values of a text, flattening an outermost list into its items, so that
 * a large file is not held in memory twice.
 * @throws UsageError with the prefix `LINE:COLUMN: `
 */
export const itemsOfEdn = (text: string): Iterable<Located> => new Reader(text).values(1);

/** A parsed value with its start offset in the text. */
interface Located {
  readonly value: Plain;
  readonly start: number;
}

/** A parser stack frame: an unclosed collection, or a tag or `#_` that awaits its value. */
interface Frame {
  readonly kind: "array" | "map" | "tag" | "discard" | "text";
  /** The offset and text of the opening token. */
  readonly start: number;
  readonly opening: string;
  /** The expected closing bracket; empty if the frame is not a collection. */
  readonly closing: string;
  /**
   * List nesting depth of the items in this parser stack frame; infinite inside a map or a `#_`
   * discard.
   */
  readonly depth: number;
  readonly items: Plain[];
  /** The map keys parsed so far; each is pushed before its value. */
  readonly keys: string[];
}

const DEEPER = { text: 0, tag: 0, array: 1, map: Infinity, discard: Infinity } as const;

class Reader {
  readonly #text: string;
  #at = 0;
  /** The start offset of the most recently parsed value. */
  #lastStart = 0;
  /** Explicit parser stack instead of recursion, so that nesting depth is unlimited. */
  readonly #stack: Frame[] = [];

  constructor(text: string) {
    this.#text = text;
  }

  /** @param flattened the nesting depth up to which lists are flattened into their items. */
  *values(flattened: number): Generator<Located> {
    this.#begin("text", "", "");
    for (this.#skip(); this.#at < this.#text.length; this.#skip()) {
      this.#next();
      const { depth, items } = this.#stack.at(-1)!;
      if (depth > flattened || items.length === 0) continue;
      const value = items.pop()!;
      if (depth === flattened || !Array.isArray(value)) yield { value, start: this.#lastStart };
    }
    const { kind, start, opening, closing } = this.#stack.at(-1)!;
    if (kind !== "text")
      this.#fail(start, `${opening} ${closing === "" ? "has no value" : "is never closed"}`);
  }

  /** Skips spaces, commas and comments. */
  #skip(): void {
    for (; this.#at < this.#text.length; this.#at++) {
      const code = this.#text.charCodeAt(this.#at);
      if (code === SEMICOLON) this.#at = this.#endOfLine();
      else if (kindOf(code) !== SPACE) return;
    }
  }

  #next(): void {
    const start = this.#at;
    const first = this.#text[start]!;
    if (first === "[") this.#begin("array", "[", "]");
    else if (first === "{") this.#begin("map", "{", "}");
    else if (first === "(") this.#begin("array", "(", ")");
    else if (first === "]" || first === "}" || first === ")") this.#close(first);
    else if (first === "#") this.#dispatch();
    else if (first === '"') this.#put(this.#string(), start);
    else if (first === "\\") this.#put(this.#character(), start);
    else this.#put(this.#word(), start);
  }

  /** Parses a form that starts with `#`: a set, a discard, a tag, or a number such as `##Inf`. */
  #dispatch(): void {
    const start = this.#at;
    const second = this.#text[start + 1];
    if (second === "{") return this.#begin("array", "#{", "}");
    if (second === "_") return this.#begin("discard", "#_", "");
    if (second === "#") return this.#put(this.#word(), start);
    const tag = this.#text.slice(start, this.#endOfWord(start));
    return tag === "#" ? this.#fail(start, "# needs a tag") : this.#begin("tag", tag, "");
  }

  #begin(kind: Frame["kind"], opening: string, closing: string): void {
    const depth = (this.#stack.at(-1)?.depth ?? 0) + DEEPER[kind];
    this.#stack.push({ kind, start: this.#at, opening, closing, depth, items: [], keys: [] });
    this.#at += opening.length;
  }

  #close(bracket: string): void {
    const { kind, start, opening, closing, items, keys } = this.#stack.at(-1)!;
    if (closing !== bracket) {
      const open = `the ${opening} of ${this.#positionOf(start)}`;
      const why = closing === "" ? `${open} has no value` : `${open} needs ${closing}`;
      this.#fail(
        this.#at,
        kind === "text" ? `${bracket} closes nothing` : `${bracket}, but ${why}`,
      );
    }
    if (keys.length > items.length) this.#fail(start, "the last key has no value");
    this.#stack.pop();
    this.#at++;
    this.#put(kind === "map" ? recordOf(keys, items) : items, start);
  }

  /** Adds a value to the innermost open collection, unless a preceding `#_` discards it. */
  #put(value: Plain, start: number): void {
    this.#lastStart = start;
    let open = this.#stack.at(-1)!;
    while (open.kind === "tag" || open.kind === "discard") {
      this.#stack.pop();
      if (open.kind === "discard") return;
      open = this.#stack.at(-1)!;
    }
    if (open.kind !== "map" || open.keys.length > open.items.length) open.items.push(value);
    else if (typeof value !== "object" || value === null) open.keys.push(String(value));
    else open.keys.push(this.#text.slice(start, this.#at));
  }

  #string(): string {
    const start = this.#at + 1;
    let [end, hasEscapes] = [start, false];
    for (; this.#text[end] !== '"'; end++) {
      if (end >= this.#text.length) this.#fail(this.#at, "this string is never closed");
      if (this.#text[end] !== "\\") continue;
      hasEscapes = true;
      end++;
    }
    this.#at = end + 1;
    const inside = this.#text.slice(start, end);
    if (!hasEscapes) return inside;
    return unescaped(inside, (escape, at) =>
      this.#fail(start + at, `${escape} is not an escape of EDN`),
    );
  }

  #character(): string {
    const start = this.#at;
    // Skip the first character of the literal: it may be a bracket, which would end the token.
    this.#at = this.#endOfWord(start + 2);
    const name = this.#text.slice(start + 1, this.#at);
    return characterNamed(name) ?? this.#fail(start, `\\${name} is not a character`);
  }

  #word(): Plain {
    const start = this.#at;
    this.#at = this.#endOfWord(start);
    const word = this.#text.slice(start, this.#at);
    const value = valueOfWord(word);
    return value === undefined ? this.#fail(start, `${word} is not a value of EDN`) : value;
  }

  #endOfWord(start: number): number {
    let end = start;
    while (end < this.#text.length && kindOf(this.#text.charCodeAt(end)) === WORD) end++;
    return end;
  }

  #endOfLine(): number {
    const end = this.#text.indexOf("\n", this.#at);
    return end === -1 ? this.#text.length : end;
  }

  #fail(at: number, why: string): never {
    throw new UsageError(`${this.#positionOf(at)}: ${why}`);
  }

  #positionOf(at: number): string {
    const before = this.#text.slice(0, at);
    return `${before.split("\n").length}:${at - before.lastIndexOf("\n")}`;
  }
}

const recordOf = (keys: readonly string[], values: readonly Plain[]): Plain => {
  const record: Record<string, Plain> = {};
  for (const [at, key] of keys.entries()) {
    const value = values[at]!;
    // Assigning to `__proto__` would set the prototype.
    if (key === "__proto__") Object.defineProperty(record, key, { value, enumerable: true });
    else record[key] = value;
  }
  return record;
};

const SEMICOLON = ";".charCodeAt(0);
const [WORD, SPACE, MARK] = [0, 1, 2];

/** Lexer table: classifies each ASCII character as part of a token, whitespace or a delimiter. */
const KINDS = new Uint8Array(128);
for (const space of " ,\t\n\v\f\r") KINDS[space.charCodeAt(0)] = SPACE;
for (const mark of '()[]{}";\\') KINDS[mark.charCodeAt(0)] = MARK;

const kindOf = (code: number): number => KINDS[code] ?? WORD;
