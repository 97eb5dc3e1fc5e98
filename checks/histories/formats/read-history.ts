/** Reads a history from the text of a file, whose format is found from its content. */
import { UsageError } from "../../base/errors.ts";
import type { Operation } from "../linearizability/history.ts";
import { entriesOfEdn } from "./edn.ts";
import { renameForStore } from "./calls.ts";
import { briefly, type Entry } from "./entry.ts";
import { eventsOfJepsen } from "./jepsen.ts";
import { entriesOfJson } from "./json.ts";
import { entriesOfLog } from "./jepsen-log.ts";
import { operationsOf, type Read, type Taken } from "./operations.ts";
import { eventsOfOwn, isOwn } from "./own.ts";
import { entriesOfTimeline } from "./timeline.ts";

/** The begin of EDN, JSON or HTML, in which a text or comment may look like the line of a log. */
const RECORDS = /^\s*(?:[{(;#<]|\[\s*[{\]])/;

/**
 * @param taken by default both are `observed` in a log and `skipped` elsewhere; but in JSON with
 * names of its own, a read of null is an answer.
 * @throws UsageError that begins with the line
 */
export const readHistory = (written: string, taken: Partial<Taken> = {}): readonly Operation[] =>
  readWithSkipped(written, taken).operations;

/** Reads a history, and counts the vague answers that were skipped. */
export const readWithSkipped = (written: string, taken: Partial<Taken> = {}): Read => {
  const text = written.replaceAll(/\r\n?/g, "\n");
  const isLog = !RECORDS.test(text) && entriesOfLog(text).next().done !== true;
  const entries = isLog ? () => entriesOfLog(text) : readerOf(text);
  const [first] = entries();
  if (first === undefined) throw noHistory(text);
  const isOfJepsen = !isOwn(first);
  const events = isOfJepsen ? eventsOfJepsen(entries) : eventsOfOwn(entries());
  const usual = isLog ? "observed" : "skipped";
  const { failedCas = usual, readsOfNil = isOfJepsen ? usual : "observed" } = taken;
  const read = operationsOf(events, { failedCas, readsOfNil });
  renameForStore(read.operations);
  return read;
};

/** Returns the entries from the first one on, at each call. */
const readerOf = (text: string): (() => Iterable<Entry>) => {
  if (/^\s*</.test(text)) {
    // A timeline has to be read as a whole before its first entry is known.
    const entries = entriesOfTimeline(text);
    return () => entries;
  }
  // The first field of a record has a string as its name in JSON, and a keyword in EDN.
  const [, begin] = /\{\s*(\S)/.exec(text) ?? [];
  if (begin === undefined) return () => [];
  return () => (begin === '"' ? entriesOfJson(text) : entriesOfEdn(text));
};

const noHistory = (text: string): UsageError =>
  new UsageError(
    "1: expected a history of calls: Jepsen's EDN, log or timeline, or JSON; " +
      `actual ${text.trim() === "" ? "nothing" : briefly(text.trim())}`,
  );
