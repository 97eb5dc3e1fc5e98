/** Parses a history file, detecting the format from its content. */
import { UsageError } from "../../base/errors.ts";
import type { Operation } from "../linearizability/history.ts";
import { entriesOfEdn } from "./edn.ts";
import { renameForStore } from "./calls.ts";
import { briefly, type Entry } from "./entry.ts";
import { eventsOfJepsen } from "./jepsen.ts";
import { entriesOfJson } from "./json.ts";
import { entriesOfLog } from "./jepsen-log.ts";
import { operationsOf, type ParsedHistory, type AmbiguityPolicy } from "./operations.ts";
import { eventsOfNative, isNative } from "./native.ts";
import { entriesOfTimeline } from "./timeline.ts";

/** Detects EDN, JSON or HTML, whose strings or comments could be mistaken for Jepsen log lines. */
const RECORDS = /^\s*(?:[{(;#<]|\[\s*[{\]])/;

/**
 * Parses a history in any supported format.
 * @param policy for failed compare-and-sets and reads of nil. Default: `observed` in a Jepsen log,
 * otherwise `skipped`; in the native JSON format, reads of null are `observed`.
 * @throws UsageError prefixed with the line number
 */
export const readHistory = (
  written: string,
  policy: Partial<AmbiguityPolicy> = {},
): readonly Operation[] => readWithSkipped(written, policy).operations;

/** Like `readHistory`, but also returns the number of ambiguous responses that were skipped. */
export const readWithSkipped = (
  written: string,
  policy: Partial<AmbiguityPolicy> = {},
): ParsedHistory => {
  const text = written.replaceAll(/\r\n?/g, "\n");
  const isLog = !RECORDS.test(text) && entriesOfLog(text).next().done !== true;
  const entries = isLog ? () => entriesOfLog(text) : readerOf(text);
  const [first] = entries();
  if (first === undefined) throw noHistory(text);
  const isJepsen = !isNative(first);
  const events = isJepsen ? eventsOfJepsen(entries) : eventsOfNative(entries());
  const usual = isLog ? "observed" : "skipped";
  const { failedCas = usual, readsOfNil = isJepsen ? usual : "observed" } = policy;
  const read = operationsOf(events, { failedCas, readsOfNil });
  renameForStore(read.operations);
  return read;
};

/**
 * Picks the parser for a history file. Each call of the returned function iterates over the file's
 * records from the start.
 */
const readerOf = (text: string): (() => Iterable<Entry>) => {
  if (/^\s*</.test(text)) {
    // An HTML timeline cannot be streamed: its entries must be sorted first.
    const entries = entriesOfTimeline(text);
    return () => entries;
  }
  // The first key of a record is a string in JSON, and a keyword in EDN.
  const [, begin] = /\{\s*(\S)/.exec(text) ?? [];
  if (begin === undefined) return () => [];
  return () => (begin === '"' ? entriesOfJson(text) : entriesOfEdn(text));
};

const noHistory = (text: string): UsageError =>
  new UsageError(
    "1: expected a history of calls: Jepsen's EDN, log or timeline, or JSON; " +
      `actual ${text.trim() === "" ? "nothing" : briefly(text.trim())}`,
  );
