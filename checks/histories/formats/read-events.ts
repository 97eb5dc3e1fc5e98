/**
 * The reader of histories in all formats. It streams: one pass is enough unless the history breaks
 * an assumption, such as that it is sorted, and is then read again.
 */
import { cached, increase } from "../../base/collections.ts";
import { rewordUsageError, UsageError } from "../../base/errors.ts";
import { isRecord } from "../../base/values.ts";
import type { Json } from "../../results/trace.ts";
import { keyText } from "../linearizability/values.ts";
import { EdnParser } from "./edn-parser.ts";
import {
  excerptForError,
  type HistoryEntry,
  createEntry,
  type EntryFields,
  formatError,
  wordOf,
} from "./entry.ts";
import { type Consumed, type Consumer, type Event, Reread } from "./event.ts";
import { entriesOfLog, LOGGED_CALL } from "./jepsen-log.ts";
import { JepsenReader } from "./jepsen.ts";
import { entriesOfJson } from "./json.ts";
import { isNative, NativeReader } from "./native.ts";
import {
  sortByIndex,
  sortByTime,
  createIndexTracker,
  type Timed,
  type Span,
  sortSpans,
  timeOfEntry,
  TimeWatch,
} from "./order.ts";
import type { HistoryLayout, Pass, Purpose } from "./reading.ts";
import { Spellings } from "./spellings.ts";
import { TextWindow } from "./text-window.ts";
import { entriesOfTimeline } from "./timeline.ts";

/**
 * Reads the events of a text in any format.
 * @param chunks yields the text from its start, each time that it is called.
 * @param order `time` sorts the events by their timestamps, whatever the order of the lines.
 * @throws UsageError prefixed with the line number
 */
export const readEvents = <T>(
  chunks: () => Iterable<string>,
  purpose: Purpose,
  consume: Consumer<T>,
  order?: "time",
): Consumed<T> => readPasses(purpose, consume, (pass) => recordsOf(chunks(), pass), order);

/**
 * Like `readEvents`, for records that are already parsed (Jepsen's or native). Only transactions
 * reach `consume`; other operations are counted in `ignored`.
 * @throws UsageError that names the invalid operation
 */
export const readTransactionRecords = <T>(
  records: readonly unknown[],
  consume: Consumer<T>,
): Consumed<T> => {
  function* entries(): Generator<HistoryEntry> {
    for (const [at, record] of records.entries()) {
      if (!isRecord(record)) throw formatError(at + 1, "a map", record);
      yield createEntry(record as EntryFields, at + 1);
    }
  }
  return rewordUsageError(
    () => readPasses("transactions", consume, () => ({ format: "json", entries: entries() })),
    (message) => message.replace(/^\d+(?=:)/, (line) => `operation ${Number(line) - 1}`),
  );
};

/**
 * Reads a history and passes its events to `consume`. If the reader finds that an assumption was
 * wrong, such as that the file is sorted, it throws `Reread`, and reading starts over.
 */
const readPasses = <T>(
  purpose: Purpose,
  consume: Consumer<T>,
  open: (pass: PassContext) => Records,
  order: HistoryLayout["order"] = "unknown",
): Consumed<T> => {
  const spellings = new Spellings();
  const layout: HistoryLayout = { order, hasKeys: null, spellings };
  for (;;) {
    const ignored = new Map<string, number>();
    const warnings = new Map<string, string>();
    const ignore = (noun: string): void => increase(ignored, noun);
    const warn = (line: number, warning: string): void => {
      if (!warnings.has(warning)) warnings.set(warning, `${line}: ${warning}`);
    };

    try {
      const records = open({ layout, ignore, warn });
      const defaultInterpretation = records.format === "log" ? "observed" : "skipped";
      const keyOf = records.format === "json" ? keyText : (key: Json) => spellings.keyOf(key);
      const events = eventsOf(records, {
        purpose,
        layout,
        defaultInterpretation,
        keyOf,
        ignore,
        warn,
      });
      if (!spellings.isSurveying) {
        const result = runConsumer(events, consume);
        return { result, ignored: Object.fromEntries(ignored), warnings: [...warnings.values()] };
      }

      drain(events);
      spellings.endSurvey();
    } catch (error) {
      if (!(error instanceof Reread)) throw error;
    }
  }
};

/**
 * Calls `consume` with a history's events. An unsorted file can make `consume` fail wrongly, for
 * example at a response that precedes its invocation. So after a `UsageError`, the rest of the file
 * is read. If the file proves unsorted, the reader throws `Reread`, to start over with sorting.
 * Otherwise the error is rethrown.
 */
const runConsumer = <T>(events: Iterator<Event>, consume: Consumer<T>): T => {
  try {
    // Hide the iterator's `return` method, so that it stays open if the consumer's loop throws.
    return consume({ [Symbol.iterator]: () => ({ next: events.next.bind(events) }) });
  } catch (error) {
    try {
      if (error instanceof UsageError) drain(events);
    } catch (readError) {
      if (!(readError instanceof UsageError)) throw readError;
    }
    throw error;
  }
};

const drain = (events: Iterator<Event>): void => {
  while (events.next().done !== true);
};

/**
 * Makes one pass over a history's records, and yields the events of its clients. The first client
 * record decides between the native format and Jepsen's. Events stream in the order of the records,
 * unless `layout.order` asks for sorting: by `index`, by `time`, or by the times of records that
 * each hold a whole operation (`spans`).
 */
function* eventsOf({ entries, ifEmpty }: Records, pass: Pass): Generator<Event> {
  const { layout } = pass;
  const trackIndex = createIndexTracker(layout);
  const times = new TimeWatch();
  const timed = [] as Timed[];
  const spans: Span[] = [];
  let position = 0;
  const admitClientRecord = clientFilter(pass);
  const admit = (entry: HistoryEntry): boolean => {
    entry.index = position++;
    return admitClientRecord(entry);
  };

  const sorted = layout.order === "index" ? sortByIndex(entries, admit, layout) : null;
  let reader: NativeReader | JepsenReader | undefined;
  for (const entry of sorted ?? entries) {
    if (sorted === null && !admit(entry)) continue;
    reader ??= isNative(entry) ? new NativeReader(pass) : new JepsenReader(pass);
    if (layout.order === "spans") {
      const span = (reader as NativeReader).spanOf(entry);
      if (span !== null) spans.push(span);
      continue;
    }

    const isIndexed = reader instanceof JepsenReader && trackIndex(entry);
    const event = reader.eventOf(entry);
    if (event === null) continue;
    const time = isIndexed ? undefined : timeOfEntry(entry);
    times.see(event, time);
    if (layout.order !== "time") yield event;
    else if (time === undefined) throw formatError(entry.line, "a time", entry.written);
    else timed.push({ event, time });
  }

  if (position === 0 && ifEmpty !== undefined) throw ifEmpty;
  if (position === 0 && pass.purpose !== "transactions") throw noHistoryError("nothing");
  times.end(pass);
  yield* layout.order === "spans" ? sortSpans(spans, pass) : sortByTime(timed, true);
}

/**
 * Creates a filter that accepts the records of clients, and drops and counts those of the nemesis
 * (Jepsen's fault injector). It tests `:process`, because the nemesis may also use `:invoke`.
 */
const clientFilter = (pass: Pass): ((entry: HistoryEntry) => boolean) => {
  const isNemesis = cached((process: Json) => wordOf(process) === "nemesis");
  return (entry) => {
    const { process } = entry.fields;
    const isOfClient = typeof process !== "string" || !isNemesis(process);
    pass.layout.spellings.endRecord(isOfClient);
    if (!isOfClient) pass.ignore("nemesis event");
    return isOfClient;
  };
};

/** The fields of a reading `Pass` that are available before the file's format is detected. */
type PassContext = Pick<Pass, "layout" | "ignore" | "warn">;

interface Records {
  readonly format: "json" | "edn" | "log" | "timeline";
  readonly entries: Iterable<HistoryEntry>;
  /**
   * The error to throw if the file has no entries. Absent for JSON and EDN, where `[]` is
   * well-formed.
   */
  readonly ifEmpty?: UsageError;
}

/** How many characters at the start of a file are examined to detect its format. */
const HEAD_LENGTH = 2 ** 15;

/**
 * Matches the start of an EDN or JSON file. Such a file must not be searched for the lines of a
 * text log, since its strings or comments could look like them.
 */
const RECORDS = /^(?:[{(;#]|\[\s*[{\];#]|\[?\s*$)/;
const LOG = /\b(?:INFO|WARN|DEBUG)\b|jepsen\./;

/** Detects the format of a history from its content. */
const recordsOf = (chunks: Iterable<string>, { layout, ignore, warn }: PassContext): Records => {
  const window = new TextWindow(chunks);
  while (!window.isLast && window.text.trimStart().length < HEAD_LENGTH) window.slide(0);
  const head = window.text.trimStart().slice(0, HEAD_LENGTH);
  const parser = new EdnParser(layout.spellings);

  if (head.startsWith("<"))
    return {
      format: "timeline",
      entries: entriesOfTimeline(window, parser),
      ifEmpty: noHistoryError(head),
    };

  const isLog = LOG.test(head) || LOGGED_CALL.test(head);
  if (RECORDS.test(head) || (head.startsWith("[") && !isLog))
    // The first key of a record is a string in JSON, and a keyword in EDN.
    return /^[^{;]*\{\s*"/.test(head)
      ? { format: "json", entries: entriesOfJson(window, warn) }
      : { format: "edn", entries: parser.entries(window) };

  const ifEmpty = isLog
    ? new UsageError("this log has no calls, which look like 0 :invoke :read nil")
    : noHistoryError(head);
  const entries = entriesOfLog(window, parser, () => ignore("other line"));
  return { format: "log", entries, ifEmpty };
};

const noHistoryError = (text: string): UsageError =>
  new UsageError(
    "1: expected a history of calls: Jepsen's EDN, log or timeline, or JSON; " +
      `actual ${excerptForError(text.trim())}`,
  );
