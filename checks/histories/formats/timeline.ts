/**
 * Parses Jepsen's `timeline.html`, which draws each operation as a box whose top is the invocation
 * and whose bottom is the completion.
 */
import { caught, UsageError } from "../../base/errors.ts";
import { isRecord } from "../../base/values.ts";
import type { Json } from "../../results/trace.ts";
import type { EdnParser } from "./edn-parser.ts";
import { createEntry, type HistoryEntry, type EntryFields, formatError } from "./entry.ts";
import type { TextWindow } from "./text-window.ts";

const BOX_START = '<div class="op ';

/** Extracts the invocations and completions from a Jepsen timeline page, in time order. */
export const entriesOfTimeline = (
  window: TextWindow,
  parser: EdnParser,
): readonly HistoryEntry[] => {
  while (!window.isLast) window.slide(0);
  const [head = "", ...boxes] = window.text.split(BOX_START);
  const isUnclosed = head.includes("<html") && boxes.at(-1)?.includes("</html>") === false;
  if (isUnclosed || /<div class="truncation-warning"/.test(head))
    throw new UsageError("this timeline shows only a part of the history: check its history.edn");
  let at = head.length;
  return boxes
    .flatMap((box) => {
      const line = window.lineAt(at);
      at += BOX_START.length + box.length;
      return placedIn(box, line, parser);
    })
    .toSorted((one, other) => one.place - other.place)
    .map(({ entry }) => entry);
};

/** Matches a box's type, its other attributes, and the process and function of its label. */
const BOX = /^(\w+)"([^>]*)>([^\s<]+)\s+:?([^\s<]+) ?/;

const placedIn = (box: string, line: number, parser: EdnParser) => {
  const [start = "", type = "", attributes = "", process = "", f = ""] = BOX.exec(box) ?? [];
  const [top, height] = [/\btop:(\d+)/, /\bheight:(\d+)/].map((size) => size.exec(attributes)?.[1]);
  const end = box.indexOf("</div>");
  if (top === undefined || height === undefined || end === -1)
    throw formatError(line, "the box of an operation", BOX_START + box);
  const [called = "", returned = called] = box.slice(start.length, end).split(/<br ?\/?>/);
  const details = detailsIn(unescaped(attributes), line, parser);
  const { key = null, error = null, "final?": isFinal = null } = details;
  const at = (place: number, kind: string, label: string) => {
    const text = unescaped(label);
    // A string is printed without quotes.
    const isWords = /^[a-z;,]/i.test(text) && !/^(?:nil|true|false)\s*$/.test(text);
    const value = isWords ? text : valueOrText(text, line, parser, true);
    const fields = { process, type: kind, f, key, error, value, "final?": isFinal };
    return { place, entry: createEntry(fields, line) };
  };
  const invoked = at(Number(top), "invoke", called);
  if (type === "invoke") return [invoked];
  // The box of an unknown outcome reaches to the end of the page, past later calls of its process.
  return [invoked, at(Number(top) + (type === "info" ? 0 : Number(height)), type, returned)];
};

/** The fields of the operation in a box's tooltip, which pages of early versions lack. */
const detailsIn = (attributes: string, line: number, parser: EdnParser): EntryFields => {
  const [, tooltip = ""] = /title="([^]*)"/.exec(attributes) ?? [];
  const [, error = "nil"] = /^Err: (.*)/m.exec(tooltip) ?? [];
  const [, map = ""] = /^Op:\n([^]*)/m.exec(tooltip) ?? [];
  // Where the value comes last, it is printed as in the label.
  const operation = [map, map.replace(/\n :value [^]*/, "}")]
    .map((text) => valueOrText(text, line, parser, false))
    .find((value) => isRecord(value));
  return { ...operation, error: error === "nil" ? null : error };
};

/** The value that a text consists of; the text itself if it is not exactly one value of EDN. */
const valueOrText = (text: string, line: number, parser: EdnParser, isExact: boolean): Json => {
  const value = caught(UsageError, () => parser.first(text, line, isExact));
  return value instanceof UsageError || text.slice(parser.at).trim() !== "" ? text : value;
};

const CHARACTERS: Readonly<Record<string, string>> = {
  quot: '"',
  lt: "<",
  gt: ">",
  amp: "&",
  apos: "'",
  "#39": "'",
};

const unescaped = (html: string): string =>
  html.replace(/&(quot|lt|gt|amp|apos|#39);/g, (_, name: string) => CHARACTERS[name]!);
