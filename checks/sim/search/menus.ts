/**
 * Derives the delays and outages to try from the timers that hosts set: a timeout is only reached
 * if something can take longer.
 */
import { JITTER } from "../kernel/run.ts";
import type { Settings } from "./settings.ts";

export interface Menus {
  readonly delays: readonly number[];
  readonly outages: readonly number[];
}

/** The longest timer that a delay may outlast, in ms, unless the world has a `duration`. */
const MAX_TIMER = 600_000;
/** Each further length multiplies the schedules of a systematic search. */
const MAX_LENGTHS = 4;
/** Outlasts leases of up to a minute, which are often measured with a clock and without a timer. */
const LONG_OUTAGE = 65_000;

/** @param endsByItself whether the calm run ran out of events, so that long outages cost little. */
export const menusOf = (
  settings: Settings,
  timers: Iterable<number>,
  endsByItself: boolean,
): Menus => {
  const longest = settings.duration ?? MAX_TIMER;
  const lengths = outlasting([...timers].filter((timer) => timer <= longest));
  const isLong = endsByItself && settings.duration === null;
  // Twice the longest timer outlasts a lease that is renewed at half of its time.
  const last = Math.max(2 * (lengths.at(-1) ?? 500), isLong ? LONG_OUTAGE : 0);
  return {
    delays: settings.delays ?? [...JITTER, ...lengths.filter((length) => length > JITTER[1])],
    outages: (settings.outages ?? [...lengths, last]).toSorted((a, b) => a - b),
  };
};

/** A few ascending lengths, each just above a group of similar timers. */
const outlasting = (timers: readonly number[]): readonly number[] => {
  const descending = timers.toSorted((a, b) => b - a);
  for (let ratio = 2; ; ratio *= 1.5) {
    const leaders: number[] = [];
    for (const timer of descending)
      if (timer * ratio <= (leaders.at(-1) ?? Infinity)) leaders.push(timer);
    if (leaders.length <= MAX_LENGTHS) return leaders.map(above).toReversed();
  }
};

/** A tenth more, rounded up to two digits. */
const above = (timer: number): number => {
  const length = Math.floor(timer + Math.max(timer / 10, JITTER[0]));
  const unit = 10 ** Math.max(0, String(length).length - 2);
  return Math.ceil(length / unit) * unit;
};
