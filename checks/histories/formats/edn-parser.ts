/**
 * Parses EDN, the Clojure data notation in which Jepsen stores histories, to JSON: keywords,
 * symbols and characters become strings (`:ok` is `"ok"`), lists and sets become arrays, and tags
 * are dropped. Within an operation's `:key` and `:value`, `Spellings` keeps unequal values apart.
 */
import { UsageError } from "../../base/errors.ts";
import { isRecord } from "../../base/values.ts";
import type { Json } from "../../results/trace.ts";
import { characterNamed, type EdnLiteral, unescaped, valueOfWord } from "./edn-words.ts";
import { briefly, type HistoryEntry, createEntry } from "./entry.ts";
import { MAX_DEPTH, TOO_DEEP } from "./limits.ts";
import type { Spellings } from "./spellings.ts";
import type { TextWindow } from "./text-window.ts";

/** Thrown if a value continues beyond the text in view. */
const INCOMPLETE = new Error("the value continues");

/** A parsed keyword. Histories repeat a few, so they are cached by hash. */
interface Keyword {
  readonly name: string;
  spelling: Json | undefined;
}

export class EdnParser {
  /** The offset after the last value that was parsed. */
  at = 0;
  #text = "";
  #isLast = true;
  /** Whether the value being parsed is compared with others. */
  #isExact = false;
  #positionOf: (offset: number) => string = String;
  readonly #spellings: Spellings;
  readonly #keywords = Array.from<Keyword | undefined>({ length: 1024 });

  constructor(spellings: Spellings) {
    this.#spellings = spellings;
  }

  /**
   * Parses the value that a part of a line starts with; null if it is blank.
   * @throws UsageError prefixed with the line number
   */
  first(text: string, line: number, isExact = true): Json {
    [this.#text, this.at, this.#isExact] = [text, 0, isExact];
    this.#positionOf = () => String(line);
    return this.#skip(0) === END ? null : this.#value(0);
  }

  /**
   * Yields the maps of a text, bare or inside a vector or list.
   * @throws UsageError prefixed with `LINE:COLUMN`
   */
  *entries(window: TextWindow): Generator<HistoryEntry> {
    this.#positionOf = (offset) => window.positionOf(offset);
    [this.#text, this.#isLast] = [window.text, window.isLast];
    let list: { readonly opening: string; readonly position: string } | null = null;
    for (let start = 0; ; start = this.at) {
      try {
        this.#isExact = false;
        const code = this.#skip(0);
        if (code === END) break;
        start = this.at;
        if (list === null && (code === BRACKET || code === PARENTHESIS)) {
          list = { opening: this.#text[start]!, position: window.positionOf(this.at++) };
        } else if (list !== null && this.#text[start] === CLOSING[list.opening]) {
          list = null;
          this.at++;
        } else if (code === HASH && /[a-z]/i.test(this.#text.charAt(start + 1))) {
          this.at = this.#endOfWord(start);
          if (this.#skip(0) === END) this.#fail(start, "a tag has no value");
        } else yield this.#entry(window);
      } catch (error) {
        if (error !== INCOMPLETE) throw error;
        window.slide(start);
        [this.#text, this.#isLast, this.at] = [window.text, window.isLast, 0];
      }
    }
    if (list !== null) throw new UsageError(`${list.position}: ${list.opening} is never closed`);
  }

  #entry(window: TextWindow): HistoryEntry {
    const line = window.lineAt(this.at);
    const value = this.#value(0);
    if (isRecord(value)) return createEntry(value, line);
    throw new UsageError(`${line}: expected a map, actual ${briefly(value)}`);
  }

  /** Skips spaces, commas, comments and values after `#_`. Returns the next character's code. */
  #skip(depth: number): number {
    const text = this.#text;
    for (let at = this.at; at < text.length; at++) {
      const code = text.charCodeAt(at);
      if (KINDS[code] === SPACE) continue;
      if (code === SEMICOLON) {
        at = text.indexOf("\n", at);
        if (at === -1) break;
        continue;
      }
      this.at = at;
      if (code !== HASH || text[this.#within(at + 1)] !== "_") return code;
      this.#after("#_", depth);
      at = this.at - 1;
    }
    this.at = this.#within(text.length);
    return END;
  }

  /** Parses the value at the current offset. @param depth the number of values around it. */
  #value(depth: number): Json {
    const start = this.at;
    const code = this.#text.charCodeAt(start);
    if (code === COLON) return this.#keyword(depth);
    if (code >= ZERO && code <= NINE) return this.#number(depth);
    if (code === BRACKET) return this.#list("[", "]", depth + 1);
    if (code === BRACE) return this.#map(depth + 1);
    if (code === QUOTE) return this.#plain(this.#string());
    if (code === PARENTHESIS) return this.#list("(", ")", depth + 1);
    if (code === HASH) return this.#dispatch(depth);
    if (code === BACKSLASH) return this.#character();
    if (KINDS[code] === CLOSER) this.#fail(start, `${this.#text[start]} closes nothing`);
    return this.#word(depth);
  }

  /** Parses a form that starts with `#`: a set, a tag, or a constant such as `##Inf`. */
  #dispatch(depth: number): Json {
    const start = this.at;
    const second = this.#text[start + 1];
    if (second === "#" || second === "'") return this.#word(depth);
    if (second === "{") {
      const items = this.#list("#{", "}", depth + 1);
      return this.#isExact ? this.#spellings.set(items) : items;
    }
    const tag = this.#text.slice(start, this.#endOfWord(start));
    if (tag === "#" && second !== '"') this.#fail(start, "# needs a tag");
    this.at += tag.length;
    if (this.#skip(depth + 1) === QUOTE) {
      const lookalike = this.#string(tag === "#");
      return this.#literal({ text: `${tag} ${JSON.stringify(lookalike)}`, lookalike });
    }
    this.at = start;
    return this.#after(tag, depth);
  }

  /** Parses the value after a tag or `#_`. */
  #after(prefix: string, depth: number): Json {
    const start = this.at;
    if (depth >= MAX_DEPTH) this.#fail(start, TOO_DEEP);
    this.at += prefix.length;
    const code = this.#skip(depth + 1);
    if (code === END) this.#fail(start, `${prefix} has no value`);
    if (KINDS[code] === CLOSER) this.#failToClose(start, prefix, "has no value");
    return this.#value(depth + 1);
  }

  #list(opening: string, closing: string, depth: number): readonly Json[] {
    const start = this.#open(opening, depth);
    const base = stack.length;
    try {
      while (this.#hasItem(start, opening, closing, depth)) stack.push(this.#value(depth));
      const items = stack.slice(base);
      if (this.#spellings.isSurveying && this.#isExact && opening !== "#{")
        this.#spellings.list(items);
      return items;
    } finally {
      while (stack.length > base) stack.pop();
    }
  }

  #map(depth: number): Json {
    const start = this.#open("{", depth);
    const isExact = this.#isExact;
    const record: Record<string, Json> = {};
    while (this.#hasItem(start, "{", "}", depth)) {
      const key = this.#keyOf(this.#value(depth));
      if (!this.#hasItem(start, "{", "}", depth)) this.#fail(start, "the last key has no value");
      if (depth === 1 && !isExact) this.#isExact = isCompared(key);
      const value = this.#value(depth);
      this.#isExact = isExact;
      // Assigning to `__proto__` would set the prototype.
      if (key === "__proto__") Object.defineProperty(record, key, { value, enumerable: true });
      else record[key] = value;
    }
    return record;
  }

  #keyOf(value: Json): string {
    if (this.#isExact) return this.#spellings.keyOf(value);
    return typeof value === "string" ? value : briefly(value);
  }

  #open(opening: string, depth: number): number {
    const start = this.at;
    if (depth > MAX_DEPTH) this.#fail(start, TOO_DEEP);
    this.at += opening.length;
    return start;
  }

  /** Moves to the next item of the collection at `start`, or else past its end. */
  #hasItem(start: number, opening: string, closing: string, depth: number): boolean {
    const code = this.#skip(depth);
    if (code === END) this.#fail(start, `${opening} is never closed`);
    if (KINDS[code] !== CLOSER) return true;
    if (code !== closing.charCodeAt(0)) this.#failToClose(start, opening, `needs ${closing}`);
    this.at++;
    return false;
  }

  #keyword(depth: number): Json {
    const text = this.#text;
    const start = this.at + 1;
    let end = start;
    let hash = 0;
    for (; end < text.length; end++) {
      const code = text.charCodeAt(end);
      if (KINDS[code] !== WORD) break;
      hash = (hash * 31 + code) & 1023;
    }
    if (this.#within(end) === start) return this.#word(depth);
    this.at = end;
    let keyword = this.#keywords[hash];
    if (keyword?.name.length !== end - start || !isAt(text, start, keyword.name))
      keyword = this.#keywords[hash] = keywordNamed(text.slice(start, end));
    if (!this.#isExact) return keyword.name;
    return (keyword.spelling ??= this.#spellings.literal(`:${keyword.name}`, keyword.name));
  }

  /** A fast path for whole numbers of up to 15 digits. */
  #number(depth: number): Json {
    const text = this.#text;
    const start = this.at;
    let end = start;
    let value = 0;
    let code = 0;
    for (; end < text.length && (code = text.charCodeAt(end)) >= ZERO && code <= NINE; end++)
      value = value * 10 + (code - ZERO);
    const hasLeadingZero = end - start > 1 && text.charCodeAt(start) === ZERO;
    if (KINDS[code] === WORD || end - start > 15 || hasLeadingZero) return this.#word(depth);
    this.at = end;
    return this.#spellings.isSurveying ? this.#plain(value) : value;
  }

  #word(depth: number): Json {
    const start = this.at;
    this.at = this.#endOfWord(start);
    if (this.at - start === 3 && isAt(this.#text, start, "nil")) return null;
    const word = this.#text.slice(start, this.at);
    const value = valueOfWord(word);
    if (typeof value === "number") return this.#spellings.isSurveying ? this.#plain(value) : value;
    if (value === null || typeof value === "boolean") return value;
    if (value !== undefined) return this.#literal(value);
    // Clojure prints the objects inside an exception in ways that it cannot read back.
    if (!this.#isExact && depth > 1) return word;
    return this.#fail(start, `${briefly(word)} is not a value of EDN`);
  }

  /** @param isPattern whether it is a regular expression, which has escapes of its own. */
  #string(isPattern = false): string {
    const text = this.#text;
    const start = this.at + 1;
    let end = start;
    let hasEscapes = false;
    for (let code; end < text.length && (code = text.charCodeAt(end)) !== QUOTE; end++) {
      if (code !== BACKSLASH) continue;
      hasEscapes = true;
      end++;
    }
    if (this.#within(end) >= text.length) this.#fail(this.at, "this string is never closed");
    this.at = end + 1;
    const inside = text.slice(start, end);
    if (!hasEscapes || isPattern) return inside;
    return unescaped(inside, (escape, at) =>
      this.#fail(start + at, `${escape} is not an escape of EDN`),
    );
  }

  #character(): Json {
    const start = this.at;
    // Skip the first character of the literal: it may be a bracket, which would end the token.
    this.at = this.#endOfWord(start + 2);
    const name = this.#text.slice(start + 1, this.at);
    const lookalike =
      characterNamed(name) ?? this.#fail(start, `\\${briefly(name)} is not a character`);
    return this.#literal({ text: `\\${lookalike}`, lookalike });
  }

  #plain(value: string | number): Json {
    if (this.#isExact) this.#spellings.plain(value);
    return value;
  }

  #literal({ text, lookalike }: EdnLiteral): Json {
    return this.#isExact ? this.#spellings.literal(text, lookalike) : lookalike;
  }

  #endOfWord(start: number): number {
    const text = this.#text;
    let end = start;
    while (end < text.length && KINDS[text.charCodeAt(end)] === WORD) end++;
    return this.#within(end);
  }

  /** Returns an offset. @throws INCOMPLETE if it lies in text that is still to come */
  #within(offset: number): number {
    if (offset >= this.#text.length && !this.#isLast) throw INCOMPLETE;
    return offset;
  }

  #failToClose(start: number, opening: string, why: string): never {
    const open = `the ${opening} of ${this.#positionOf(start)}`;
    this.#fail(this.at, `${this.#text[this.at]}, but ${open} ${why}`);
  }

  #fail(at: number, why: string): never {
    throw new UsageError(`${this.#positionOf(at)}: ${why}`);
  }
}

/** The items of the open lists. A slice has no spare capacity, unlike an array that has grown. */
const stack: Json[] = [];

const isCompared = (field: string): boolean =>
  field === "value" ||
  field === "key" ||
  (field.charCodeAt(0) < 97 && /^(?:value|key)$/i.test(field));

/** As a property name, the string is interned: it compares fast, and retains no chunk of text. */
const keywordNamed = (name: string): Keyword => ({
  name: Object.keys({ [name]: null })[0]!,
  spelling: undefined,
});

/** Like `startsWith`, which is slower for short words. */
const isAt = (text: string, start: number, word: string): boolean => {
  for (let at = 0; at < word.length; at++)
    if (text.charCodeAt(start + at) !== word.charCodeAt(at)) return false;
  return true;
};

const CLOSING: Readonly<Record<string, string>> = { "[": "]", "(": ")" };

const END = -1;
const QUOTE = 34;
const HASH = 35;
const PARENTHESIS = 40;
const ZERO = 48;
const NINE = 57;
const COLON = 58;
const SEMICOLON = 59;
const BRACKET = 91;
const BACKSLASH = 92;
const BRACE = 123;

const WORD = 0;
const SPACE = 1;
const MARK = 2;
const CLOSER = 3;

/** Lexer table: classifies each UTF-16 code unit as part of a token, whitespace or a delimiter. */
const KINDS = new Uint8Array(2 ** 16);
for (const space of " ,\t\n\v\f\r") KINDS[space.charCodeAt(0)] = SPACE;
for (const mark of '([{";\\') KINDS[mark.charCodeAt(0)] = MARK;
for (const closer of ")]}") KINDS[closer.charCodeAt(0)] = CLOSER;
