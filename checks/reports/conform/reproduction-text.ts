/** Renders the result of replaying a model's counterexample against an implementation. */
import { counted, sanitize } from "../../base/text.ts";
import { conclusionOf } from "../../results/conclusion.ts";
import type { Departure, Reproduction } from "../../results/conform-report.ts";
import { parametersText } from "../check/bounds-text.ts";
import { bugText } from "../check/titles.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { rowLines } from "../render/summary-text.ts";
import { filledRows, TONES } from "../render/summary.ts";
import { paint, paragraphs, wrapText } from "../render/terminal.ts";
import { traceText } from "../trace/counterexample-text.ts";
import { runDiagram } from "../trace/run-diagram.ts";
import { reactionText } from "./difference-text.ts";

/** Returns a headline on whether the implementation reproduced the violation, and the details. */
export const reproductionWords = ({
  verdict,
  property,
  trace,
  departure,
  reason,
}: Reproduction): readonly [headline: string, rest: string] => {
  if (verdict === "unknown") return ["no verdict", reason!];
  if (verdict === "violated")
    return [
      "reproduced",
      `the implementation violates ${property} after ${counted(trace.length, "step")}`,
    ];
  return [
    "not reproduced",
    `the implementation departs from the run at step ${departure!.step}. ` +
      `This shows no more than that it does not violate ${property} on this one schedule.`,
  ];
};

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
    const captions = { title: "run of the implementation", end: `violates ${property}` };
    return [rows, traceText(trace, captions, false)];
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

export const reproductionText = (reproduction: Reproduction): string => {
  const [headline, rest] = reproductionWords(reproduction);
  const tone = TONES[conclusionOf(reproduction.verdict)];
  const end = wrapText(paint(tone, headline), `: ${sanitize(rest)}`, 2);
  return `${paragraphs([...reproductionDetails(reproduction), [end]]).trimEnd()}\n`;
};
