/** Reads the timestamps of log lines, and converts them to the units of a model's countdowns. */
import { UsageError } from "../../base/errors.ts";
import { isDate, parseDate } from "../../base/host/host.ts";
import { nanosecondsOf } from "../../base/timestamps.ts";
import type { Instance } from "../../model/instance.ts";
import type { Time } from "../../model/instance/time.ts";
import type { LogOptions } from "../../results/log.ts";
import { wrongValue } from "./values.ts";

export interface LogTime extends Pick<Time, "resolution" | "longest"> {
  readonly isDiscrete: boolean;
  /** The milliseconds in one unit of the model's time; null if the `unit` option is not set. */
  readonly unit: number | null;
  /** The tolerated error of the time between two lines, in ms; 0 if `unit` is not set. */
  readonly jitter: number;
  /**
   * The tolerated error of the time between two lines, in the model's units. It is `jitter` plus a
   * margin for rounding and, if the model's time is discrete, one tick.
   */
  readonly slack: number;
}

/**
 * Times are rounded to multiples of this power of two, so that their floating-point sums and
 * differences are exact.
 */
export const GRAIN = 2 ** -12;

const inGrains = (time: number): number => Math.round(time / GRAIN) * GRAIN;

/** Returns the settings for converting a log's timestamps; null if the model has no time. */
export const logTimeOf = (
  { time, scenario }: Instance,
  { unit, jitter: given }: Pick<LogOptions, "unit" | "jitter">,
): LogTime | null => {
  if (time === null) return null;
  const { resolution, longest } = time;
  const isDiscrete = scenario.discrete === true;
  const jitter = unit === undefined ? 0 : (given ?? (unit * resolution) / 4);
  // `slack` is the tolerated error of the time between two log lines. With discrete time, allow one
  // more tick: the program counts whole ticks, and a tick may fall between two timestamps however
  // close they are.
  const slack = inGrains(jitter / (unit ?? 1)) + 2 * GRAIN + (isDiscrete ? resolution : 0);
  return { resolution, longest, isDiscrete, unit: unit ?? null, jitter, slack };
};

/**
 * Converts a line's timestamp `at` from milliseconds to the model's units.
 * @throws UsageError
 */
export const timeInUnits = ({ unit }: LogTime, at: unknown): number => {
  if (typeof at !== "number" || !Number.isFinite(at)) throw wrongValue("at", "milliseconds", at);
  if (unit === null)
    throw new UsageError(
      "at: say how many milliseconds a unit of the model's countdowns lasts, with --unit or unit",
    );
  if (Math.abs(at / unit) > Number.MAX_SAFE_INTEGER)
    throw new UsageError(`at: ${at} is too large for a unit of ${unit} ms: expected milliseconds`);
  return inGrains(at / unit);
};

/** Reads a number, or a date as milliseconds. Returns undefined for anything else. */
export const parseTimestamp = (value: unknown): number | undefined => {
  if (isDate(value) || typeof value === "bigint") return parseTimestamp(Number(value));
  if (typeof value !== "string") return Number.isFinite(value) ? (value as number) : undefined;
  const nanoseconds = nanosecondsOf(value);
  if (nanoseconds !== undefined) return Number(nanoseconds) / 1e6;
  return parseTimestamp(Number.isNaN(Number(value)) ? parseDate(value) : Number.parseFloat(value));
};

/** The time that a logging library has added to a line, if it has a usual name and form. */
export const loggerTimeOf = (line: unknown): number | undefined => {
  const fields: Record<string, unknown> = Object(line);
  return parseTimestamp(
    fields["time"] ?? fields["timestamp"] ?? fields["@timestamp"] ?? fields["ts"],
  );
};

/** Formats a duration that is given in the model's units as milliseconds, such as `250 ms`. */
export const millisecondsText = ({ unit }: LogTime, duration: number): string => {
  const time = duration * unit!;
  return `${time < 10 ? Number(time.toFixed(1)) : Math.round(time)} ms`;
};
