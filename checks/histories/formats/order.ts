/**
 * Orders the events of a history. The order of the file's lines is used, unless the records'
 * `index` or `time` fields contradict it; the file is then read again and sorted.
 */
import type { Json } from "../../results/trace.ts";
import { LINES_OVER_TIME, SORTED_BY_TIME } from "../time-warnings.ts";
import type { HistoryEntry } from "./entry.ts";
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
 * Parses a timestamp: a number, a string of digits, or an ISO 8601 date (converted to nanoseconds).
 * Returns undefined for anything else.
 */
export const parseTime = (value: Json | undefined): Time | undefined => {
  if (typeof value !== "string") return typeof value === "number" ? value : undefined;
  if (/^\d{1,40}$/.test(value)) return BigInt(value);
  const match = DATE.exec(value);
  if (match === null) return undefined;

  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = match
    .slice(1, 7)
    .map(Number);
  const [fraction = "", sign = "+", hours = "0", minutes = "0"] = match.slice(7);
  const zone = Number(`${sign}1`) * (60 * Number(hours) + Number(minutes));
  const seconds = ((dayNumber(year, month, day) * 24 + hour) * 60 + minute - zone) * 60 + second;
  return BigInt(`${seconds}${fraction.padEnd(9, "0")}`);
};

/** Matches an ISO 8601 date and time. `Date.parse` is not used because it drops nanoseconds. */
const DATE =
  /^(\d{4})-(\d\d)-(\d\d)[T ](\d\d):(\d\d):(\d\d)(?:[.,](\d{1,9}))?(?:Z|([+-])(\d\d):?(\d\d)?)?$/;

/**
 * Converts a Gregorian date to a count of days from an arbitrary origin. Years are taken to start
 * in March, which puts the leap day last and simplifies the formula.
 */
const dayNumber = (year: number, month: number, day: number): number => {
  const years = month < 3 ? year - 1 : year;
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400);
  return 365 * years + leapDays + Math.floor((153 * ((month + 9) % 12) + 2) / 5) + day;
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
    .toSorted((a, b) => Number(a.time > b.time) - Number(a.time < b.time) || a.rank - b.rank)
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
