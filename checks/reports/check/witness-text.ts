/** Renders the reports that consist of one trace: of `witness`, and of `replay --path`. */
import { counted, grouped } from "../../base/text.ts";
import type { WitnessReport } from "../../results/report.ts";
import type { Followed } from "../../results/simulate-report.ts";
import { lengthUnit, secondsText } from "../render/numbers.ts";
import { againLines, headLines, rowLines, summaryText } from "../render/summary-text.ts";
import { type Summary, verdictSummary } from "../render/summary.ts";
import { paint, paragraphs, sanitize, sanitizeReport } from "../render/terminal.ts";
import { traceText } from "../trace/counterexample-text.ts";
import { type ReportContext, scenarioHead } from "./bounds-text.ts";
import { assumingText, caveatNotes } from "./caveats.ts";
import { stopText } from "./stop-text.ts";

export const witnessText = (found: WitnessReport, options: ReportContext): string => {
  const { property, status, states, depth, seconds, witness } = found;
  const words = { title: "witness", end: paint("good", `meets ${sanitize(property)}`) };
  const headline = `${status.replace("-", " ")}: ${property}`;
  const caveat = status === "unknown" ? "" : assumingText(found);
  const summary: Summary = {
    ...scenarioHead(found, options),
    ...verdictSummary(status, [headline, sentenceOf(found, options)], caveat),
    notes: caveatNotes(found).map((text) => ["note", text]),
    rows: [["explored", `${grouped(states)} states, depth ${depth}, ${secondsText(seconds)}`]],
  };
  if (witness === null) return summaryText(summary);
  const trace = traceText(sanitizeReport(witness), words, options.inRounds);
  return summaryText(summary, { sections: [trace, againLines(options.again)] });
};

const sentenceOf = (found: WitnessReport, { inRounds, limits }: ReportContext): string => {
  switch (found.status) {
    case "met":
      return `After ${counted(found.witness?.length ?? 0, lengthUnit(inRounds))}; no shorter trace exists.`;
    case "not-met":
      return "Every reachable state within these bounds was visited, and none is a witness.";
    case "unknown":
      return `Stopped by ${stopText(found, limits)} before a witness was found.`;
  }
};

// Renders the trace of `replay --path` for a terminal.

interface PathTextOptions extends Pick<ReportContext, "inRounds" | "bounds"> {
  /** Why a search gave up. */
  readonly gaveUp?: string;
}

export const followedPathText = (followed: Followed, options: PathTextOptions): string => {
  const { outcome, property, trace, notChecked = [] } = followed;
  const { inRounds, gaveUp } = options;
  const name = property ?? "";
  const words = {
    violates: { title: "counterexample", end: paint("bad", `violates ${sanitize(name)}`) },
    meets: { title: "witness", end: paint("good", `meets ${sanitize(name)}`) },
    holds: { title: "trace", end: `violates nothing${gaveUp ? " that was checked" : ""}` },
  }[outcome];
  const unchecked = notChecked.join(", ") + (gaveUp ? `: ${gaveUp}` : "");
  return `${paragraphs([
    headLines(scenarioHead(followed, options)),
    traceText(sanitizeReport(trace), words, inRounds),
    rowLines(notChecked.length > 0 ? [["not checked", unchecked]] : []),
  ])}\n`;
};
