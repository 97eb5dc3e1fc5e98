/** Renders the report of `witness`: a shortest trace that satisfies a `sometimes` property. */
import { grouped, sanitize } from "../../base/text.ts";
import type { WitnessReport } from "../../results/report.ts";
import { secondsText } from "../render/numbers.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { rowLines } from "../render/summary-text.ts";
import type { Row } from "../render/summary.ts";
import { paint, paragraphs } from "../render/terminal.ts";
import { traceText } from "../trace/counterexample-text.ts";
import { reductionNotes } from "./caveats.ts";
import { commandLinesOf } from "./next-command.ts";
import type { ReportContext } from "./report-context.ts";
import { scenarioHeadLines } from "./titles.ts";

export const witnessText = (report: WitnessReport, options: ReportContext): string => {
  const { property, status, states, depth, seconds, witness } = report;
  const captions = { title: "witness", end: paint("good", `meets ${sanitize(property)}`) };
  const explored = `${grouped(states)} states, depth ${depth}, ${secondsText(seconds)}`;
  const notes = reductionNotes(report).map((text): Row => ["note", text]);
  return `${paragraphs([
    scenarioHeadLines(report, options, status === "not-met", notes),
    options.verbose ? rowLines([["explored", explored]]) : [],
    witness === null ? [] : traceText(sanitizeReport(witness), captions, options.inRounds, options),
    witness === null ? [] : commandLinesOf(options),
  ])}\n`;
};
