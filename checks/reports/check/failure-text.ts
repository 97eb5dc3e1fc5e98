/** Renders an error of a model: what is wrong, where, and the run that leads to it. */
import { counted } from "../../base/text.ts";
import { print } from "../../model/schema/print.ts";
import { BEFORE_ANY_RUN } from "../../results/constants.ts";
import type { Counterexample, Problem } from "../../results/report.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { rowLines } from "../render/summary-text.ts";
import { filledRows } from "../render/summary.ts";
import { paint, stripColours } from "../render/terminal.ts";
import { type TraceCaptions, type TraceLayout, traceText } from "../trace/counterexample-text.ts";

/**
 * Renders an error and its run. The problem must already be escaped by `sanitizeReport`.
 * @param layout how to draw the run. With `hasEnding`, the message is left to `problemEnding`.
 */
export const problemLines = (problem: Problem, layout: TraceLayout): readonly string[] => {
  const { message, rule, event, field, source, thrownAt, node, state, untraced } = problem;
  const lacksRun = untraced !== undefined && untraced !== BEFORE_ANY_RUN;
  const rows = filledRows([
    ["problem", !layout.hasEnding && message],
    ["remedy", !layout.hasEnding && (problem.remedy ?? null)],
    ...Object.entries({ rule, event, field, source }),
    ["thrown at", thrownAt ?? null],
    ["state", node !== undefined && `${node} ${print(state)}`],
    ["run", lacksRun && `not found, since ${untraced}`],
  ]);
  const run = failingRunLines(problem, layout);
  return [...rowLines(rows, { labelWidth: 10 }), ...(run.length === 0 ? [] : ["", ...run])];
};

/** Renders an error and its run as the body of a report that ends with `problemEnding`. */
export const problemText = (rawProblem: Problem, layout: TraceLayout): string =>
  `${problemLines(sanitizeReport(rawProblem), { ...layout, hasEnding: true }).join("\n")}\n`;

/** Renders an error and its run without colours, for an exception or a result of the library. */
export const plainProblemText = (rawProblem: Problem, layout: TraceLayout): string =>
  stripColours(problemLines(sanitizeReport(rawProblem), layout).join("\n"));

/** Renders only the run to an error, which must already be escaped; no lines if it has none. */
export const failingRunLines = (problem: Problem, layout: TraceLayout): readonly string[] => {
  const { trace } = problem;
  if (trace === undefined) return [];
  const { title, end } = failureCaptionsOf(problem, trace);
  return traceText(trace, { title, end: paint("bad", end) }, isInRounds(trace), layout);
};

export const failureCaptionsOf = (
  { rule, thrownAt }: Problem,
  { minimal, steps }: Counterexample,
): TraceCaptions => {
  const { length } = steps;
  const afterwards = length === 0 ? "in an initial state" : `after ${counted(length, "step")}`;
  const when = steps.at(-1)?.fails ? `in step ${length}` : afterwards;
  return {
    title: minimal ? "a shortest run to the error" : "a run to the error, perhaps not the shortest",
    end: `${rule} fails ${when}${thrownAt === undefined ? "" : ` (${thrownAt})`}`,
  };
};

const isInRounds = ({ steps }: Counterexample): boolean =>
  steps.some(({ action }) => action === "turn");
