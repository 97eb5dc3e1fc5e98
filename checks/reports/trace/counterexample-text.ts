/** Renders a trace for a terminal: headline, swimlane diagram, and the states at its end. */
import { counted, nonEmptyTexts } from "../../base/text.ts";
import type { CheckReport, Counterexample } from "../../results/report.ts";
import { liesText } from "../render/numbers.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { paint, stripColours, REPORT_WIDTH, wrapText } from "../render/terminal.ts";
import { livenessTexts } from "./liveness-text.ts";
import { foldingDescriber, openingText } from "./steps-text.ts";
import { swimlane } from "./swimlane/swimlane.ts";
import { durationText, timeIn } from "./time-text.ts";
import { turnDescriber } from "./turns-text.ts";
import { endText, outcomeText } from "./why-text.ts";

/**
 * Renders all traces of a check's report, each as a list of lines: the counterexample, any other
 * counterexamples, and any sample runs.
 */
export const tracesText = (
  report: CheckReport,
  inRounds: boolean,
  layout: TraceLayout,
): readonly (readonly string[])[] => {
  const { counterexample, others, samples, property } = report;
  const end = paint("bad", `violates ${property ?? "nothing"}`);
  const shown = counterexample === null ? [] : [counterexample];
  return [
    ...shown.map((trace) => traceText(trace, { title: "counterexample", end }, inRounds, layout)),
    ...others.map((trace) =>
      traceText(trace, { title: "another counterexample", end }, inRounds, layout),
    ),
    ...samples.map((trace, index) => {
      const title = `sample ${index + 1} of ${samples.length}`;
      return traceText(trace, { title, end: "the sample ends" }, inRounds, layout);
    }),
  ];
};

/** Captions of a trace: its title, and how it ends, such as `violates exclusive`. */
export interface TraceCaptions {
  readonly title: string;
  readonly end: string;
}

export interface TraceLayout {
  /** Whether to add each node's causal past, and when each property changes its truth value. */
  readonly verbose: boolean;
  readonly width?: number;
}

/** Renders a trace and its end. The caller must have escaped the trace with `sanitizeReport`. */
export const traceText = (
  trace: Counterexample,
  { title, end }: TraceCaptions,
  inRounds: boolean,
  { verbose, width = REPORT_WIDTH }: TraceLayout = { verbose: true },
): readonly string[] => [
  ...stepLines(trace, title, inRounds, width),
  "",
  ...endText(trace, end, inRounds, width, verbose),
];

/**
 * Renders a trace's steps and outcome, without the final node states and the list of faults.
 * Control characters are escaped here, so the caller need not call `sanitizeReport`.
 */
export const briefText = (
  rawTrace: Counterexample,
  { title, end }: TraceCaptions,
  inRounds = false,
): readonly string[] => {
  const trace = sanitizeReport(rawTrace);
  return [
    ...stepLines(trace, title, inRounds, REPORT_WIDTH),
    "",
    ...outcomeText(trace, end, REPORT_WIDTH),
    ...livenessTexts(trace).map((text) => wrapText("  ", text)),
  ];
};

const stepLines = (
  trace: Counterexample,
  title: string,
  inRounds: boolean,
  width: number,
): readonly string[] => [
  paint("strong", `${title}: ${headlineOf(trace, inRounds)}`),
  ...openingText(trace, width),
  ...swimlane(trace, inRounds ? turnDescriber() : foldingDescriber(trace), width),
];

/** Summarises the size of a trace: `7 steps, including 1 fault`. */
export const headlineOf = (trace: Counterexample, inRounds: boolean): string =>
  inRounds ? roundsHeadline(trace) : stepsHeadline(trace);

const stepsHeadline = ({ length, faults, lies, steps }: Counterexample): string => {
  const extras = nonEmptyTexts([
    faults > 0 && counted(faults, "fault"),
    lies > 0 && liesText(lies),
  ]);
  const among = extras.length === 0 ? "" : `, including ${extras.join(" and ")}`;
  const time = timeIn(steps);
  return `${counted(length, "step")}${time === 0 ? "" : ` in ${durationText(time)}`}${among}`;
};

const roundsHeadline = ({ length, lies, traitors }: Counterexample): string => {
  const noun = traitors.length === 1 ? "traitor" : "traitors";
  const named = traitors.length === 0 ? "no traitors" : `${noun}: ${traitors.join(", ")}`;
  return `${liesText(lies)}, ${counted(length, "message")} read; ${named}`;
};

/** Renders a trace as plain text without colours, for a test failure message or a file. */
export const plainTraceText = (
  trace: Counterexample,
  captions: TraceCaptions,
  inRounds: boolean,
  layout?: TraceLayout,
): string => stripColours(traceText(sanitizeReport(trace), captions, inRounds, layout).join("\n"));
