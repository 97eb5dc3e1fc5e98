/**
 * Orders the events of a history. The order of the file's lines is used, unless the records'
 * `index` or `time` fields contradict it; the file is then read again and sorted.
 */
import { nanosecondsOf } from "../../base/timestamps.ts";
import type { Json } from "../../results/trace.ts";
import { LINES_OVER_TIME, OVERLAPPING_CALLS, SORTED_BY_TIME } from "../time-warnings.ts";
import { formatError, type HistoryEntry } from "./entry.ts";
import { type Event, Reread } from "./event.ts";
import type { HistoryLayout, Pass } from "./reading.ts";

export const rereadBy = (layout: HistoryLayout, order: HistoryLayout["order"]): never => {
  layout.order = order;
  throw new Reread();
};

const indexIn = ({ fields }: HistoryEntry): number => Number(fields["index"] ?? Number.NaN);

/**
 * Sorts Jepsen's records by `:index`.
 * @throws Reread to fall back to the order of lines, if an index is missing or repeated
 */
export const sortByIndex = (
  unsorted: Iterable<HistoryEntry>,
  isKept: (entry: HistoryEntry) => boolean,
  layout: HistoryLayout,
): readonly HistoryEntry[] => {
  const entries: HistoryEntry[] = [];
  for (const entry of unsorted) if (isKept(entry)) entries.push(entry);
  for (const entry of entries) entry.index = indexIn(entry);
  entries.sort((left, right) => left.index - right.index);

  const isUsable = entries.every(({ index }, at) => index > (entries[at - 1]?.index ?? -Infinity));
  return isUsable ? entries : rereadBy(layout, "lines");
};

/**
 * Returns a function to call on each record of a history file, which checks that Jepsen's `:index`
 * numbers increase. The function copies `:index` to `entry.index`, and returns whether the history
 * is ordered by these numbers. If they stop increasing, it throws `Reread`, so that the file is
 * read again with another ordering.
 */
export const createIndexTracker = (layout: HistoryLayout): ((entry: HistoryEntry) => boolean) => {
  let last = -Infinity;
  let hasIndex: boolean | undefined;
  return (entry) => {
    if (layout.order !== "unknown") return layout.order === "index";

    const index = indexIn(entry);
    hasIndex ??= !Number.isNaN(index);
    if (!hasIndex) return false;
    if (!(index > last)) rereadBy(layout, index < last ? "index" : "lines");
    entry.index = index;
    last = index;
    return true;
  };
};

type Time = number | bigint;

/**
 * Parses a timestamp: a number, which may be written as text, or a date (converted to nanoseconds).
 * Returns undefined for anything else.
 */
export const parseTime = (value: Json | undefined): Time | undefined => {
  if (typeof value !== "string") return typeof value === "number" ? value : undefined;
  if (/^\d{1,40}$/.test(value)) return BigInt(value);
  return /^-?\d+(?:\.\d+)?$/.test(value) ? Number(value) : nanosecondsOf(value);
};

/**
 * The field `time` of a record; undefined if it has none.
 * @throws UsageError if it cannot be read, since it might contradict the order of the lines.
 */
export const timeOfEntry = ({ fields: { time = null }, line }: HistoryEntry): Time | undefined => {
  const parsed = parseTime(time);
  if (parsed !== undefined || time === null) return parsed;
  throw formatError(line, 'a number or an ISO date as "time"', time);
};

/**
 * Detects timestamps that decrease from one event to the next. If no client has events on both
 * sides of such a jump, the file is a concatenation of per-client logs, and must be sorted by time.
 * Otherwise the clocks may be wrong, so the order of lines is kept, with a warning.
 */
export class TimeWatch {
  #last: Time = -Infinity;
  /** The number of the first line whose timestamp is lower than the previous one. */
  #firstLine = 0;
  #jumps = 0;
  #isSortable = true;
  /**
   * For each client, the number of backward jumps of time before its first event. If the number is
   * higher at a later event of that client, the client has events on both sides of a jump.
   */
  readonly #jumpsBefore = new Map<string, number>();

  see({ client, line }: Event, time: Time | undefined): void {
    if (time === undefined) {
      this.#isSortable = false;
      return;
    }

    if (time < this.#last && this.#jumps++ === 0) this.#firstLine = line;
    this.#last = time;

    if (!this.#isSortable) return;
    const before = this.#jumpsBefore.get(client);
    if (before === undefined) this.#jumpsBefore.set(client, this.#jumps);
    else if (before !== this.#jumps) this.#isSortable = false;
  }

  /**
   * Called after the last event. Warns if timestamps ran backwards.
   * @throws Reread if the events must be sorted by time
   */
  end({ layout, warn }: Pass): void {
    if (this.#jumps === 0) return;
    if (this.#isSortable && layout.order !== "time") rereadBy(layout, "time");
    warn(this.#firstLine, this.#isSortable ? SORTED_BY_TIME : LINES_OVER_TIME);
  }
}

export interface Timed {
  readonly event: Event;
  readonly time: Time;
}

/** The invocation of a call that is written on one line, and its completion if it has one. */
export type Span = readonly [Timed, Timed?];

const compareTimes = (a: Time, b: Time): number => Number(a > b) - Number(a < b);

/**
 * Sorts the events of calls that are written on one line each. If the times do not order the calls of
 * one client, they are too coarse or in different units, and may hide any violation.
 */
export const sortSpans = (spans: readonly Span[], { warn }: Pass): readonly Event[] => {
  const sorted = spans.toSorted(([a], [b]) => compareTimes(a.time, b.time));
  const previous = new Map<string, readonly [start: Time, end: Time]>();
  let isSequential = true;
  for (const [{ event, time }, completion] of sorted) {
    if (completion?.event.kind !== "answered") continue;
    const [start, end] = previous.get(event.client) ?? [-Infinity, -Infinity];
    if (time <= start || time < end) {
      isSequential = false;
      warn(event.line, OVERLAPPING_CALLS);
    }
    previous.set(event.client, [time, completion.time]);
  }
  return sortByTime(
    sorted.flat().filter((timed) => timed !== undefined),
    isSequential,
  );
};

/**
 * Sorts events by time. If one operation ends at the instant at which another begins, the
 * invocation comes first, so that the two count as concurrent, as in Porcupine.
 * @param timed the events, with those of each client in the order in which they happened.
 * @param isSequential whether each client waits for a response before its next call. A client's
 * response and next call at the same instant then stay in that order. This does not apply if
 * several clients do so at one instant, since it would order those clients arbitrarily.
 */
export const sortByTime = (timed: readonly Timed[], isSequential: boolean): readonly Event[] => {
  const backToBack = isSequential ? backToBackCallers(timed) : new Map<Time, never>();
  const lastCall = new Map<string, number>();
  return timed
    .map(({ event, time }, at) => {
      if (event.kind === "call") lastCall.set(event.client, at);
      const id = lastCall.get(event.client) ?? at;
      if (event.kind !== "call") lastCall.delete(event.client);
      const rank = backToBack.get(time) === event.client ? 1 : event.kind === "call" ? 0 : 2;
      return { event, time, id, rank };
    })
    .toSorted((a, b) => compareTimes(a.time, b.time) || a.rank - b.rank)
    .map(({ event, id }, index) => Object.assign(event, { id, index }));
};

/**
 * Finds the timestamps at which a client both completes an operation and invokes its next
 * operation. Maps each such timestamp to the client, or to null if there are several clients.
 */
const backToBackCallers = (timed: readonly Timed[]): ReadonlyMap<Time, string | null> => {
  const responded = new Map<string, Time>();
  const backToBack = new Map<Time, string | null>();
  for (const { event, time } of timed) {
    const { kind, client } = event;
    if (kind !== "call") responded.set(client, time);
    else if (responded.get(client) === time)
      backToBack.set(time, backToBack.has(time) && backToBack.get(time) !== client ? null : client);
  }
  return backToBack;
};
