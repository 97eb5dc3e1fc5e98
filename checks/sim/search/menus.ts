/**
 * Derives which message delays and fault durations a search tries, from the timers that hosts set
 * in the fault-free run. A timeout fires only if something takes longer, so a timer of 1,000 ms
 * adds a delay of 1,100 ms.
 */
import type { DelayBounds, Run } from "../kernel/interfaces.ts";
import { marksOf } from "../kernel/marks.ts";
import { MAX_DURATION } from "../kernel/scheduler.ts";
import { JITTER, LATENCY } from "../kernel/time.ts";
import type { Settings } from "./settings.ts";

export interface DurationMenus {
  /** The latencies that a network message may have besides the default latency, in ms. */
  readonly delays: readonly number[];
  /** How long a fault such as a pause or a partition may last, in ms, in ascending order. */
  readonly outages: readonly number[];
  /**
   * The upper limit on delaying a host's I/O, and the times at which delayed I/O could race with a
   * message. Both are derived from the first, fault-free run, so this field is absent during that
   * run.
   */
  readonly reach?: DelayBounds;
  /** The kinds of marks in the fault-free run; absent if it has none. */
  readonly marks?: readonly string[];
}

/**
 * When the search derives delays that make the code's timeouts fire, it ignores timers longer than
 * this many ms. If the world sets a `duration`, that is the limit instead.
 */
const MAX_TIMER = 600_000;
/**
 * The most delay lengths that the search derives from the code's timers. Every length can be tried
 * on every message, so each one adds many runs.
 */
const MAX_LENGTHS = 4;
/**
 * A fault duration, in ms, that outlasts leases of up to a minute. Code often checks a lease
 * against the clock, so that no timer reveals its length.
 */
const LONG_OUTAGE = 65_000;

/**
 * Returns the message delays and fault durations that the search will try. Those that the user has
 * not set are derived from the fault-free run, which must have been run with its `log` on.
 * @param until the time after which no delay aims at the arrival of a message.
 */
export const menusOf = (
  settings: Settings,
  { timers, choices, log }: Run,
  until = Infinity,
): DurationMenus => {
  const longest = settings.duration ?? MAX_TIMER;
  const lengths = lengthsAbove([...timers].filter((timer) => timer <= longest));
  // If `choices` is still open, the fault-free run ran out of events before its time was up, so the
  // code has no periodic timers. Simulating a long delay then takes only a few steps.
  const isWaitingCheap = choices.isOpen && settings.duration === null;
  // A fault should be able to outlast a lease. Code often renews a lease halfway through, so the
  // lease may be twice as long as the longest timer.
  const longestOutage = Math.max(2 * (lengths.at(-1) ?? 500), isWaitingCheap ? LONG_OUTAGE : 0);

  const arrivals = new Map<string, number[]>();
  for (const { host, time } of log!.entries.filter(({ kind }) => kind === "message")) {
    if (time > until) break;
    const times = arrivals.getOrInsertComputed(host!, () => []);
    if (times.at(-1) !== time) times.push(time);
  }

  const horizon = isWaitingCheap ? MAX_DURATION : longest;
  return {
    reach: {
      longest: Math.max(LATENCY, ...(settings.delays ?? [horizon])),
      given: settings.delays ?? [],
      arrivals,
    },
    delays: settings.delays ?? [...JITTER, ...lengths.filter((length) => length > JITTER[1])],
    outages: (settings.outages ?? [...lengths, longestOutage]).toSorted((a, b) => a - b),
  };
};

export const withMarks = (menus: DurationMenus, run: Run): DurationMenus => {
  const marks = [...marksOf(run).counts.keys()];
  return marks.length === 0 ? menus : { ...menus, marks };
};

/**
 * The menus for `w.races`, whose delays are short unless the user has set them. A long delay makes
 * the application time out and fail a request. No serial run does that, but it is no race.
 * @param span the ms that the requests take. One delay is longer, so that a request can overtake.
 * @param lateFrom the time from which only late work goes on. No request is sent that late.
 */
export const raceMenusOf = (
  settings: Settings,
  run: Run,
  { span, lateFrom }: { readonly span: number; readonly lateFrom: number },
): DurationMenus => {
  const delays = [...JITTER, ...[justAbove(span)].filter((length) => length > JITTER[1])];
  return menusOf({ ...settings, delays: settings.delays ?? delays }, run, lateFrom);
};

/**
 * Returns at most `MAX_LENGTHS` delays, ascending, that are just long enough to make the given
 * timeouts fire. Similar timeouts share a delay: 100, 900 and 1,000 ms give 110 and 1,100 ms.
 */
const lengthsAbove = (timers: readonly number[]): readonly number[] => {
  const descending = timers.toSorted((a, b) => b - a);
  for (let ratio = 2; ; ratio *= 1.5) {
    const leaders: number[] = [];
    for (const timer of descending)
      if (timer * ratio <= (leaders.at(-1) ?? Infinity)) leaders.push(timer);
    if (leaders.length <= MAX_LENGTHS) return leaders.map(justAbove).toReversed();
  }
};

/** Adds a tenth to a duration, but at least 5 ms, and rounds up to two significant digits. */
const justAbove = (timer: number): number => {
  const length = Math.floor(timer + Math.max(timer / 10, JITTER[0]));
  const unit = 10 ** Math.max(0, String(length).length - 2);
  return Math.ceil(length / unit) * unit;
};
