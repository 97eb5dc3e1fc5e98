/**
 * Reads the page on which Jepsen draws a history, `timeline.html`: a box for each call, which
 * begins at the height of the call and ends at that of its outcome.
 */
import { readEdn } from "./edn-parser.ts";
import { entryOf, type Entry } from "./entry.ts";
import { atLine, LineCounter } from "./places.ts";

/** The type, the two heights, and the text: `0 :cas [3 2]`, perhaps with the answer below. */
const BOX = new RegExp(
  [
    /<div class="op (\w+)"[^>]*\btop:(\d+)[^>]*\bheight:(\d+)[^>]*>/,
    /([^\s<]+)\s+:?([\w-]+)([^<]*)<(?:br\s*\/?>([^<]*))?/,
  ]
    .map(({ source }) => source)
    .join(""),
  "g",
);

/** The entries of a page; none if it has no such boxes. */
export const entriesOfTimeline = (html: string): readonly Entry[] => {
  const lines = new LineCounter(html);
  const placed = [...html.matchAll(BOX)].flatMap((found) => {
    const [, type, top, height, process = "", f = "", called = "", answered = called] = found;
    const line = lines.lineAt(found.index);
    const at = (place: number, kind: string, text: string) => {
      const [value = null] = atLine(line, () => readEdn(unescaped(text)));
      return { place, entry: entryOf({ process, type: kind, f, value }, line) };
    };
    const start = Number(top);
    return [at(start, "invoke", called), at(start + Number(height), type ?? "", answered)];
  });
  return placed.toSorted((a, b) => a.place - b.place).map(({ entry }) => entry);
};

const CHARACTERS: Readonly<Record<string, string>> = { quot: '"', lt: "<", gt: ">", amp: "&" };

const unescaped = (html: string): string =>
  html.replace(/&(quot|lt|gt|amp);/g, (_, name: string) => CHARACTERS[name]!);
