/**
 * Parses Jepsen's `timeline.html`, which draws each operation as a box whose top is the invocation
 * and whose bottom is the completion.
 */
import { readEdn } from "./edn-parser.ts";
import { entryOf, type Entry } from "./entry.ts";
import { atLine, LineCounter } from "./line-numbers.ts";

/** Matches an operation's box: type, top, height, label (`0 :cas [3 2]`) and optional result. */
const BOX = new RegExp(
  [
    /<div class="op (\w+)"[^>]*\btop:(\d+)[^>]*\bheight:(\d+)[^>]*>/,
    /([^\s<]+)\s+:?([\w-]+)([^<]*)<(?:br\s*\/?>([^<]*))?/,
  ]
    .map(({ source }) => source)
    .join(""),
  "g",
);

/** Extracts the invocations and completions from a Jepsen timeline page, in time order. */
export const entriesOfTimeline = (html: string): readonly Entry[] => {
  const lines = new LineCounter(html);
  const placed = [...html.matchAll(BOX)].flatMap((found) => {
    const [, type, top, height, process = "", f = "", called = "", returned = called] = found;
    const line = lines.lineAt(found.index);
    const at = (place: number, kind: string, text: string) => {
      const [value = null] = atLine(line, () => readEdn(unescaped(text)));
      return { place, entry: entryOf({ process, type: kind, f, value }, line) };
    };
    const start = Number(top);
    return [at(start, "invoke", called), at(start + Number(height), type ?? "", returned)];
  });
  return placed.toSorted((a, b) => a.place - b.place).map(({ entry }) => entry);
};

const CHARACTERS: Readonly<Record<string, string>> = { quot: '"', lt: "<", gt: ">", amp: "&" };

const unescaped = (html: string): string =>
  html.replace(/&(quot|lt|gt|amp);/g, (_, name: string) => CHARACTERS[name]!);
