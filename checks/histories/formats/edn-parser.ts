/**
 * Reads EDN, the notation of Clojure data, in which Jepsen stores histories.
 *
 * The result is what JSON would have for the same data: keywords, symbols and characters are
 * strings (`:ok` is `"ok"`), vectors, lists and sets are arrays, maps are records, and tags are
 * left out. Integers beyond 2^53 are of type `bigint`; ratios and decimals become the nearest
 * `number`.
 */
import { UsageError } from "../../base/errors.ts";
import { characterNamed, unescaped, valueOfWord } from "./edn-words.ts";

/** Data without classes, functions or `undefined`. */
export type Plain =
  | null
  | boolean
  | number
  | bigint
  | string
  | readonly Plain[]
  | { readonly [key: string]: Plain };

/**
 * Returns all values of a text, in order. A key of a map that is a collection is kept as its text.
 * @throws UsageError that begins with `LINE:COLUMN: `
 */
export const readEdn = (text: string): readonly Plain[] =>
  Array.from(new Reader(text).values(0), ({ value }) => value);

/**
 * Yields the values of a text one by one, and the items of an outermost list in its place, so that
 * a long text need not be in memory twice.
 * @throws UsageError that begins with `LINE:COLUMN: `
 */
export const itemsOfEdn = (text: string): Iterable<Placed> => new Reader(text).values(1);

/** A value, and the offset at which it begins. */
interface Placed {
  readonly value: Plain;
  readonly start: number;
}

/** A collection that is not closed yet, or a prefix that waits for one value. */
interface Open {
  readonly kind: "array" | "map" | "tag" | "discard" | "text";
  /** Offset and text of its beginning. */
  readonly start: number;
  readonly opening: string;
  /** The bracket that closes it; empty for others. */
  readonly closing: string;
  /** Counts the lists around its items; infinite inside a map or a discard. */
  readonly depth: number;
  readonly items: Plain[];
  /** The keys of a map, each before its value comes. */
  readonly keys: string[];
}

const DEEPER = { text: 0, tag: 0, array: 1, map: Infinity, discard: Infinity } as const;

class Reader {
  readonly #text: string;
  #at = 0;
  /** The offset of the last complete value. */
  #lastStart = 0;
  /** Replaces the stack of calls, so that data may be nested to any depth. */
  readonly #open: Open[] = [];

  constructor(text: string) {
    this.#text = text;
  }

  /** @param flattened the depth to which lists are replaced by their items. */
  *values(flattened: number): Generator<Placed> {
    this.#begin("text", "", "");
    for (this.#skip(); this.#at < this.#text.length; this.#skip()) {
      this.#next();
      const { depth, items } = this.#open.at(-1)!;
      if (depth > flattened || items.length === 0) continue;
      const value = items.pop()!;
      if (depth === flattened || !Array.isArray(value)) yield { value, start: this.#lastStart };
    }
    const { kind, start, opening, closing } = this.#open.at(-1)!;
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

  /** Reads what begins with `#`: a set, a discard, a tag, or a number such as `##Inf`. */
  #dispatch(): void {
    const start = this.#at;
    const second = this.#text[start + 1];
    if (second === "{") return this.#begin("array", "#{", "}");
    if (second === "_") return this.#begin("discard", "#_", "");
    if (second === "#") return this.#put(this.#word(), start);
    const tag = this.#text.slice(start, this.#endOfWord(start));
    return tag === "#" ? this.#fail(start, "# needs a tag") : this.#begin("tag", tag, "");
  }

  #begin(kind: Open["kind"], opening: string, closing: string): void {
    const depth = (this.#open.at(-1)?.depth ?? 0) + DEEPER[kind];
    this.#open.push({ kind, start: this.#at, opening, closing, depth, items: [], keys: [] });
    this.#at += opening.length;
  }

  #close(bracket: string): void {
    const { kind, start, opening, closing, items, keys } = this.#open.at(-1)!;
    if (closing !== bracket) {
      const open = `the ${opening} of ${this.#placeOf(start)}`;
      const why = closing === "" ? `${open} has no value` : `${open} needs ${closing}`;
      this.#fail(
        this.#at,
        kind === "text" ? `${bracket} closes nothing` : `${bracket}, but ${why}`,
      );
    }
    if (keys.length > items.length) this.#fail(start, "the last key has no value");
    this.#open.pop();
    this.#at++;
    this.#put(kind === "map" ? recordOf(keys, items) : items, start);
  }

  /** Adds a value to the innermost collection, unless a prefix discards it. */
  #put(value: Plain, start: number): void {
    this.#lastStart = start;
    let open = this.#open.at(-1)!;
    while (open.kind === "tag" || open.kind === "discard") {
      this.#open.pop();
      if (open.kind === "discard") return;
      open = this.#open.at(-1)!;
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
    // The character itself may be a bracket, which ends other words.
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
    throw new UsageError(`${this.#placeOf(at)}: ${why}`);
  }

  #placeOf(at: number): string {
    const before = this.#text.slice(0, at);
    return `${before.split("\n").length}:${at - before.lastIndexOf("\n")}`;
  }
}

const recordOf = (keys: readonly string[], values: readonly Plain[]): Plain => {
  const record: Record<string, Plain> = {};
  for (const [at, key] of keys.entries()) {
    const value = values[at]!;
    // An assignment would set the prototype.
    if (key === "__proto__") Object.defineProperty(record, key, { value, enumerable: true });
    else record[key] = value;
  }
  return record;
};

const SEMICOLON = ";".charCodeAt(0);
const [WORD, SPACE, MARK] = [0, 1, 2];

/** Tells for each ASCII character whether it belongs to words, separates them, or ends them. */
const KINDS = new Uint8Array(128);
for (const space of " ,\t\n\v\f\r") KINDS[space.charCodeAt(0)] = SPACE;
for (const mark of '()[]{}";\\') KINDS[mark.charCodeAt(0)] = MARK;

const kindOf = (code: number): number => KINDS[code] ?? WORD;
