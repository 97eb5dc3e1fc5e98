/** Progress line on a terminal, which is overwritten while a search runs. */
import { counted, filled, grouped } from "../../base/text.ts";
import type { Progress } from "../../results/report.ts";
import { estimateText, memoryText, rateText, secondsText } from "./numbers.ts";
import { sanitize } from "./terminal.ts";

export interface ProgressLine {
  /**
   * Displays the progress of a search. Absent if the output is not a terminal, so that the engine
   * can skip progress reports.
   */
  readonly show?: (progress: Progress) => void;
  /**
   * Shows the progress of work other than a state search, as a text and the seconds since its
   * start.
   */
  readonly showText?: (text: string, seconds: number) => void;
  readonly clear: () => void;
}

/** Seconds between two updates of the progress line. A shorter search shows no progress. */
const PERIOD = 0.1;

const wipe = "\r\u001b[K";

export const progressLine = (
  what: string,
  to: NodeJS.WriteStream = process.stderr,
): ProgressLine => {
  if (!to.isTTY) return { clear: () => {} };
  let next = PERIOD;
  const showText = (status: string, seconds: number): void => {
    if (seconds < next) return;
    next = seconds + PERIOD;
    const text = `${sanitize(what)}: ${status}`;
    // A longer line would wrap, and the next update could not overwrite all of it.
    to.write(wipe + text.slice(0, Math.max(20, to.columns - 1)));
  };
  return {
    show: (progress) => showText(progressText(progress), progress.seconds),
    showText,
    clear: () => void to.write(wipe),
  };
};

export const progressText = (progress: Progress): string => {
  const { states, estimate, depth, frontier, memory, seconds, workers } = progress;
  return filled([
    estimate ? `${grouped(states)} of ${estimateText(estimate)}` : counted(states, "state"),
    rateText(states, seconds),
    `depth ${depth}`,
    `frontier ${grouped(frontier)}`,
    memoryText(memory),
    workers && counted(workers.threads, "thread"),
    secondsText(seconds),
  ]).join(", ");
};
