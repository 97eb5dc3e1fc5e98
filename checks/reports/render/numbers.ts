/** Formats counts, durations, rates and memory sizes for display. */
import { counted, grouped } from "../../base/text.ts";
import type { SizeEstimate } from "../../results/check-options.ts";
import type { Method } from "../../results/report.ts";

/** Formats a number of lies: `no lies`, `1 lie`, `2 lies`. */
export const liesText = (lies: number): string => (lies === 0 ? "no lies" : counted(lies, "lie"));

/**
 * Formats the size of a check in the unit of its method: `12 states`, `12 abstract states` or, for
 * composition, `12 decision vectors` (combinations of the nodes' decisions).
 */
export const statesText = (states: number, method: Method): string =>
  counted(states, STATE_NOUNS[method]);

const STATE_NOUNS = {
  proof: "state",
  search: "state",
  composition: "decision vector",
  abstraction: "abstract state",
  simulation: "sampled state",
  lemmas: "local state",
};

const PRECISIONS = { pinned: "", about: "about ", "lower-bound": "probably over " } as const;

/** Formats the expected size of a state space: `about 2,800,000 states`. */
export const estimateText = ({ states, precision }: SizeEstimate): string =>
  PRECISIONS[precision] + counted(states, "state");

/**
 * Formats a metric of a model. Integers and values of at least 1,000 are rounded to integers; all
 * others have four significant digits: `12,345`, `0.2000`, `0.0005914`, `3.100e-9`.
 */
export const metricText = (value: number): string =>
  Number.isInteger(value) || Math.abs(value) >= 1000
    ? grouped(Math.round(value))
    : value.toPrecision(4);

export const secondsText = (seconds: number): string => {
  if (seconds < 10) return `${seconds.toFixed(2)} s`;
  if (seconds < 120) return `${seconds.toFixed(0)} s`;
  if (seconds >= 36_000) return `${grouped(Math.round(seconds / 3600))} h`;
  return `${Math.floor(seconds / 60)} min ${Math.floor(seconds % 60)} s`;
};

/** Formats a search rate, to three digits; empty if the time is too short to measure. */
export const rateText = (states: number, seconds: number): string =>
  seconds < 0.001 ? "" : `${grouped(Number((states / seconds).toPrecision(3)))} states/s`;

export const memoryText = (bytes: number): string => `${grouped(Math.round(bytes / 2 ** 20))} MiB`;

/**
 * Returns the noun in which a trace's length is counted: messages read for a model with synchronous
 * rounds, and steps for any other model.
 */
export const lengthUnit = (inRounds: boolean | undefined): string =>
  inRounds ? "message" : "step";

/**
 * Formats the coverage of a model's rules: `7 of 9 fired; never fired: a.Retry, a.Abort`.
 * @param remark text to insert after the word "fired".
 */
export const firedText = (total: number, unfired: readonly string[], remark = ""): string =>
  `${total - unfired.length} of ${total} fired${remark}${unfired.length === 0 ? "" : `; never fired: ${unfired.join(", ")}`}`;
