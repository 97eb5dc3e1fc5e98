/** Renders the result of replaying a model's counterexample against an implementation. */
import { counted } from "../../base/text.ts";
import type { Departure, Reproduction } from "../../results/conform-report.ts";
import { parametersText } from "../check/bounds-text.ts";
import { bugText } from "../check/titles.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { rowLines } from "../render/summary-text.ts";
import { filledRows } from "../render/summary.ts";
import { paint, wrapText } from "../render/terminal.ts";
import { traceText } from "../trace/counterexample-text.ts";
import { runDiagram } from "../trace/run-diagram.ts";
import { reactionText } from "./difference-text.ts";

/**
 * Renders the body of the report as paragraphs: the scenario, the replayed run, and the step at
 * which the implementation departs from the counterexample, if it does.
 */
export const reproductionDetails = (reproduction: Reproduction): (readonly string[])[] => {
  const { scenario, bug, parameters, property, verdict, trace, departure } =
    sanitizeReport(reproduction);
  const rows = rowLines(
    filledRows([
      ["scenario", scenario + bugText(bug)],
      ["parameters", parametersText(parameters).join("; ")],
    ]),
  );

  if (verdict === "violated") {
    const captions = { title: "counterexample in the implementation", end: `violates ${property}` };
    return [rows, traceText(trace, captions, false, { verbose: true, hasEnding: true })];
  }
  if (departure === null) return [rows];

  const shown = { ...trace, steps: trace.steps.slice(0, departure.step), why: null };
  const title = `counterexample to ${property}: ${shown.steps.length} of ${counted(trace.length, "step")}`;
  const run = [paint("strong", title), ...runDiagram(shown, false)];
  return [rows, run, departureText(departure)];
};

const departureText = ({ step, node, how, expected, actual }: Departure): readonly string[] => {
  const rows = filledRows([
    ["in the run", expected && reactionText(expected)],
    ["instead", actual && reactionText(actual)],
  ]);
  const when = step === 0 ? "at the start" : `at step ${step}`;
  const location = node === null ? when : `${when}, ${node}`;
  return [
    wrapText("", `${location}: ${how}`, 2),
    ...rows.map(([name, text]) => wrapText(`  ${name.padEnd(10)}  `, text)),
  ];
};
