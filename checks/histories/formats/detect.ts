/** Detects the format of a history from its content. */
import { UsageError } from "../../base/errors.ts";
import { EdnParser } from "./edn-parser.ts";
import { briefly, type Entry } from "./entry.ts";
import { entriesOfLog, LOGGED_CALL } from "./jepsen-log.ts";
import { entriesOfJson } from "./json.ts";
import type { Remarks } from "./reading.ts";
import type { Spellings } from "./spellings.ts";
import { TextWindow } from "./text-window.ts";
import { entriesOfTimeline } from "./timeline.ts";

export interface Records {
  readonly format: "json" | "edn" | "log" | "timeline";
  readonly entries: Iterable<Entry>;
  /** The error if there turn out to be no entries; null if the text is an empty sequence. */
  readonly ifEmpty: UsageError | null;
}

/** How much of the text is looked at. */
const HEAD = 2 ** 15;

/** Detects EDN or JSON, whose strings or comments could be mistaken for lines of a log. */
const RECORDS = /^(?:[{(;#]|\[\s*[{\];#]|\[?\s*$)/;
const LOG = /\b(?:INFO|WARN|DEBUG)\b|jepsen\./;

export const recordsOf = (
  chunks: Iterable<string>,
  spellings: Spellings,
  { ignore, warn }: Remarks,
): Records => {
  const window = new TextWindow(chunks);
  while (!window.isLast && window.text.trimStart().length < HEAD) window.slide(0);
  const head = window.text.trimStart().slice(0, HEAD);
  const parser = new EdnParser(spellings);
  if (head.startsWith("<"))
    return {
      format: "timeline",
      entries: entriesOfTimeline(window, parser),
      ifEmpty: noHistory(head),
    };
  const isLog = LOG.test(head) || LOGGED_CALL.test(head);
  if (RECORDS.test(head) || (head.startsWith("[") && !isLog))
    // The first key of a record is a string in JSON, and a keyword in EDN.
    return /^[^{;]*\{\s*"/.test(head)
      ? { format: "json", entries: entriesOfJson(window, warn), ifEmpty: null }
      : { format: "edn", entries: parser.entries(window), ifEmpty: null };
  const ifEmpty = isLog
    ? new UsageError("this log has no calls, which look like 0 :invoke :read nil")
    : noHistory(head);
  return {
    format: "log",
    entries: entriesOfLog(window, parser, () => ignore("other line")),
    ifEmpty,
  };
};

export const noHistory = (text: string): UsageError =>
  new UsageError(
    "1: expected a history of calls: Jepsen's EDN, log or timeline, or JSON; " +
      `actual ${briefly(text.trim())}`,
  );
