/**
 * Explains a check that no longer answers. A search of any size sends a heartbeat, but a rule that
 * never returns blocks it. A browser cannot say where a worker is stuck, so the text is searched.
 */
import { OPEN_LOOP } from "../../../base/host/browser/edited-file.ts";
import { listed } from "../../../base/text.ts";
import type { DraftError } from "../../../reports/explore/document.ts";

/** Lists the lines on which a loop begins that may not end. */
const loopLinesOf = (text: string): readonly number[] =>
  text
    .split("\n")
    .flatMap((line, at) => (OPEN_LOOP.test(line.replace(/\/\/.*|^\s*\/?\*.*/, "")) ? at + 1 : []));

/** The seconds without a heartbeat after which a check is ended. */
export const patienceFor = (text: string): number => (loopLinesOf(text).length > 0 ? 10 : 60);

export const endlessLoopError = (text: string): DraftError => {
  const lines = loopLinesOf(text);
  const advice =
    lines.length === 0
      ? "Look for a function that never returns."
      : `Make sure that the loop in line ${listed(lines.map(String), "or")} ends.`;
  return {
    message: `The model has not returned for ${patienceFor(text)} seconds, so it probably loops forever. ${advice}`,
    line: lines[0] ?? null,
  };
};
