/** Renders what the hosts of a simulated run have printed. */
import { counted, grouped, sanitize, truncated } from "../../base/text.ts";
import type { WorldReport } from "../../results/world-report.ts";
import { paint } from "../render/terminal.ts";

/** A terminal shows this many lines from the start of a long output, and from its end. */
const KEPT = { first: 10, last: 40 };
const MAX_LINE = 400;

export const outputLines = ({ output = [] }: WorldReport): readonly string[] =>
  output.map(({ host, time, text }) =>
    sanitize(`${host} at ${grouped(Math.floor(time))} ms: ${text}`),
  );

const STACK_FRAME = /^\s+at .*(?::\d+:\d+|<anonymous>|\(index \d+)/;

/** Keeps one frame of each printed stack trace: the innermost in the user's own code. */
const withShortStacks = (report: WorldReport): WorldReport => {
  let isLocated = false;
  const output = (report.output ?? []).filter(({ text }) => {
    const isFrame = STACK_FRAME.test(text);
    if (isFrame && (isLocated || /node_modules|node:|^[^/]*$/.test(text))) return false;
    isLocated = isFrame;
    return true;
  });
  return { ...report, output };
};

/** The section for a terminal; empty if no host has printed anything. */
export const hostOutputText = (report: WorldReport): readonly string[] => {
  const lines = outputLines(withShortStacks(report)).map(
    (line) => `  ${truncated(line, MAX_LINE)}`,
  );
  const excess = lines.length - KEPT.first - KEPT.last;
  if (excess > 1)
    lines.splice(KEPT.first, excess, `  … ${counted(excess, "line")}, which the JSON report has`);
  return lines.length === 0 ? [] : [paint("strong", "output of the hosts"), ...lines];
};
