/** Formats numbers for people. */
import { counted, grouped } from "../../base/counted.ts";
import type { Method } from "../../results/report.ts";

/** `no lies`, `1 lie`, `2 lies`. */
export const liesText = (lies: number): string => {
  if (lies === 0) return "no lies";
  return lies === 1 ? "1 lie" : `${grouped(lies)} lies`;
};

/** Formats a number of states. A composition counts outcome vectors instead. */
export const statesText = (states: number, method: Method): string =>
  counted(states, method === "search" ? "state" : "outcome vector");

/**
 * Formats a figure of a model. Whole numbers, and large ones, are written to the last digit before
 * the point; all others have four significant digits: `12,345`, `0.2000`, `0.0005914`, `3.100e-9`.
 */
export const figureText = (value: number): string =>
  Number.isInteger(value) || Math.abs(value) >= 1000
    ? grouped(Math.round(value))
    : value.toPrecision(4);

export const secondsText = (seconds: number): string => {
  if (seconds < 10) return `${seconds.toFixed(2)} s`;
  if (seconds < 120) return `${seconds.toFixed(0)} s`;
  return `${Math.floor(seconds / 60)} min ${Math.floor(seconds % 60)} s`;
};

/** Formats a search rate, to three digits; empty if the time is too short to measure. */
export const rateText = (states: number, seconds: number): string =>
  seconds < 0.001 ? "" : `${grouped(Number((states / seconds).toPrecision(3)))} states/s`;

export const memoryText = (bytes: number): string => `${grouped(Math.round(bytes / 2 ** 20))} MiB`;
