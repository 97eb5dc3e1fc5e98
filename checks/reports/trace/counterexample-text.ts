/** Renders a trace for a terminal: headline, swimlane diagram, and the states at its end. */
import { counted, nonEmptyTexts } from "../../base/text.ts";
import type { CheckReport, Counterexample } from "../../results/report.ts";
import { liesText } from "../render/numbers.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { paint, stripColours, REPORT_WIDTH, wrapText } from "../render/terminal.ts";
import { livenessTexts } from "./liveness-text.ts";
import { MessageReferences } from "./message-references.ts";
import { runDiagram } from "./run-diagram.ts";
import { durationText, timeIn } from "./time-text.ts";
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
  const { counterexample, others, samples, property, faultyStep } = report;
  const end = paint("bad", `violates ${property ?? "nothing"}`);
  const shown = counterexample === null ? [] : [counterexample];
  const whole = { ...layout, hasEnding: false };
  return [
    ...shown.map((trace) =>
      traceText(trace, { title: "counterexample", end }, inRounds, { ...layout, faultyStep }),
    ),
    ...others.map((trace) =>
      traceText(trace, { title: "another counterexample", end }, inRounds, whole),
    ),
    ...samples.map((trace, index) => {
      const title = `sample ${index + 1} of ${samples.length}`;
      return traceText(trace, { title, end: "the sample ends" }, inRounds, whole);
    }),
  ];
};

/** Captions of a trace: its title, and how it ends, such as `violates exclusive`. */
export interface TraceCaptions {
  readonly title: string;
  readonly end: string;
}

export interface TraceLayout {
  /** Whether to add causal pasts, when each property changes its truth value, and other details. */
  readonly verbose: boolean;
  readonly width?: number;
  /** Whether the report ends with this trace's `violationDetails`, which are then left out here. */
  readonly hasEnding?: boolean;
  /** The step at which a bug first acts. Its message is always printed with its fields. */
  readonly faultyStep?: { readonly step: number } | undefined;
}

/** Renders a trace and its end. The caller must have escaped the trace with `sanitizeReport`. */
export const traceText = (
  trace: Counterexample,
  { title, end }: TraceCaptions,
  inRounds: boolean,
  { verbose, width = REPORT_WIDTH, hasEnding = false, faultyStep }: TraceLayout = { verbose: true },
): readonly string[] => {
  const messages = new MessageReferences(faultyStep && trace.steps[faultyStep.step - 1]?.message);
  return [
    headingOf(trace, title, inRounds),
    ...runDiagram(verbose ? trace : withoutObsolete(trace), inRounds, width, messages),
    "",
    ...endText(trace, end, inRounds, width, { verbose, hasEnding, textOf: messages.textOf }),
  ];
};

/**
 * Renders a trace's steps and outcome, without the final node states.
 * Control characters are escaped here, so the caller need not call `sanitizeReport`.
 */
export const briefText = (
  rawTrace: Counterexample,
  { title, end }: TraceCaptions,
  inRounds = false,
): readonly string[] => {
  const trace = sanitizeReport(rawTrace);
  return [
    headingOf(trace, title, inRounds),
    ...runDiagram(withoutObsolete(trace), inRounds),
    "",
    ...outcomeText(trace, end, REPORT_WIDTH),
    ...livenessTexts(trace).map((text) => wrapText("  ", text)),
  ];
};

const headingOf = (trace: Counterexample, title: string, inRounds: boolean): string =>
  paint("strong", `${title}: ${headlineOf(trace, inRounds)}`);

/**
 * Hides the messages that are dropped as obsolete on the way to a violated invariant or a witness.
 * Other traces keep them, since a message that never arrives may be why nothing more happens.
 */
const withoutObsolete = (trace: Counterexample): Counterexample => {
  if (trace.why?.kind !== "always" && trace.why?.kind !== "sometimes") return trace;
  const steps = trace.steps.map(({ vanished = [], ...step }) => ({
    ...step,
    vanished: vanished.filter(({ reason }) => reason !== "obsolete"),
  }));
  return { ...trace, steps };
};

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
