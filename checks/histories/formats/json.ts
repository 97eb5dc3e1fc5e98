/** Reads a sequence of JSON objects: one per line, pretty-printed, or inside an array. */
import { UsageError } from "../../base/errors.ts";
import type { Json } from "../../results/trace.ts";
import { briefly, entryOf, type Entry } from "./entry.ts";
import { LineCounter } from "./line-numbers.ts";

/** Matches a whole string, a brace or a bare word; skips commas and array brackets. */
const TOKEN = /"(?:[^"\\]|\\[^])*"|[{}]|[^\s,[\]{}"]+/g;

/** Yields the top-level JSON objects. @throws UsageError prefixed with the line number */
export function* entriesOfJson(text: string): Generator<Entry> {
  const lines = new LineCounter(text);
  let [depth, start] = [0, 0];
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    if (depth === 0) start = index;
    if (depth === 0 && token !== "{")
      throw new UsageError(`${lines.lineAt(index)}: expected an object, actual ${briefly(token)}`);
    if (token === "{") depth++;
    else if (token === "}" && --depth === 0) {
      const line = lines.lineAt(start);
      yield entryOf(parsed(text.slice(start, index + 1), line), line);
    }
  }
  if (depth > 0) throw new UsageError(`${lines.lineAt(start)}: this object is never closed`);
}

const parsed = (object: string, line: number): { readonly [name: string]: Json } => {
  try {
    return JSON.parse(object.replace(NUMBER, quoteIfUnsafe));
  } catch {
    throw new UsageError(`${line}: not JSON: ${briefly(object)}`);
  }
};

/** Matches integers of 16 or more digits, and strings, so that digits inside them are skipped. */
const NUMBER = /"(?:[^"\\]|\\[^])*"|(?<![\d.eE+-])-?\d{16,}(?![\d.eE])/g;

/** Quotes an integer literal that a JavaScript number cannot represent exactly. */
const quoteIfUnsafe = (token: string): string =>
  token.startsWith('"') || Number.isSafeInteger(Number(token)) ? token : `"${token}"`;
