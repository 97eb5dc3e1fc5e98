/** Progress line on a terminal, which is overwritten while a search runs. */
import { counted, nonEmptyTexts, grouped, sanitize } from "../../base/text.ts";
import type { Progress } from "../../results/check-options.ts";
import { estimateText, memoryText, rateText, secondsText } from "./numbers.ts";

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
const UPDATE_SECONDS = 0.1;

const ERASE_LINE = "\r\u001b[K";

export const progressLine = (
  label: string,
  stream: NodeJS.WriteStream = process.stderr,
): ProgressLine => {
  if (!stream.isTTY) return { clear: () => {} };

  let nextUpdate = UPDATE_SECONDS;
  const showText = (status: string, seconds: number): void => {
    if (seconds < nextUpdate) return;
    nextUpdate = seconds + UPDATE_SECONDS;
    const text = `${sanitize(label)}: ${status}`;
    // A longer line would wrap, and the next update could not overwrite all of it.
    stream.write(ERASE_LINE + text.slice(0, Math.max(20, stream.columns - 1)));
  };

  return {
    show: (progress) => showText(progressText(progress), progress.seconds),
    showText,
    clear: () => void stream.write(ERASE_LINE),
  };
};

export const progressText = (progress: Progress): string => {
  const { states, estimate, depth, frontier, memory, seconds, workers, phase } = progress;
  if (phase !== undefined)
    return nonEmptyTexts([
      phase,
      states > 0 && counted(states, "state"),
      memoryText(memory),
      secondsText(seconds),
    ]).join(", ");

  return nonEmptyTexts([
    estimate ? `${grouped(states)} of ${estimateText(estimate)}` : counted(states, "state"),
    rateText(states, seconds),
    `depth ${depth}`,
    `frontier ${grouped(frontier)}`,
    memoryText(memory),
    workers && counted(workers.threads, "thread"),
    secondsText(seconds),
  ]).join(", ");
};
