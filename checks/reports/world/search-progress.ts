/**
 * Shows the progress of a world's search, even while its first run compiles and migrates, and announces
 * a violation before its counterexample is shrunk.
 */
import timers from "node:timers";
import { counted, nonEmptyTexts } from "../../base/text.ts";
import { NO_UNCAUGHT_ERROR } from "../../results/constants.ts";
import type { WorldViolation, WorldOptions } from "../../results/world-report.ts";
import { secondsText } from "../render/numbers.ts";

/** The real functions, saved before the simulator's patches or fake timers replace them. */
const { setInterval, clearInterval } = timers;
const now = performance.now.bind(performance);

export interface SearchDisplay {
  /** The ms between two calls of `show`. */
  readonly interval: number;
  /** Shows a text like `12 runs, 30 s`. */
  readonly show: (text: string, seconds: number) => void;
  /** Is called once for each violation, as soon as it is found. */
  readonly announce: (violation: WorldViolation) => void;
}

export const withSearchProgress = <Result>(
  { interval, show, announce }: SearchDisplay,
  search: (listeners: Required<Pick<WorldOptions, "onRuns" | "onViolation">>) => Promise<Result>,
): Promise<Result> => {
  const start = now();
  let runs = 0;
  let shrinking: WorldViolation | null = null;
  const timer = setInterval(() => {
    const seconds = (now() - start) / 1000;
    show(`${activityText(runs, shrinking)}, ${secondsText(seconds)}`, seconds);
  }, interval).unref();

  return search({
    onRuns: (done) => {
      // The reported count drops when this process abandons a job that a worker has finished first.
      runs = Math.max(runs, done);
      shrinking = null;
    },
    onViolation: (violation) => {
      if (violation.attempts === 0) announce(violation);
      shrinking = violation;
    },
  }).finally(() => clearInterval(timer));
};

const activityText = (runs: number, shrinking: WorldViolation | null): string => {
  if (shrinking === null) return runs === 0 ? "starting" : counted(runs, "run");
  const { deviations, attempts } = shrinking;
  return `shrinking, ${counted(deviations, "deviation")} left after ${counted(attempts, "attempt")}`;
};

/** A token with hundreds of lies would fill the screen. Ctrl-C still prints the shortest so far. */
const MAX_TOKEN = 4_000;

/** @param replay the command or the call that replays the violation's token. */
export const foundViolationText = (
  { property, reason, token }: WorldViolation,
  replay: string,
): string => {
  const failure =
    property === NO_UNCAUGHT_ERROR ? "an uncaught error" : `a violation of "${property}"`;
  const found = nonEmptyTexts([`found ${failure}`, reason]).join(": ");
  const how = token.length > MAX_TOKEN ? "" : `; to replay it as it is: ${replay}`;
  return `${found}. Shrinking it now${how}`;
};
