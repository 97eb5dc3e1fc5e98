/** Renders the bodies of the reports of `replay` for a model. */
import { sanitize } from "../../base/text.ts";
import type { Followed } from "../../results/simulate-report.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { paint, paragraphs } from "../render/terminal.ts";
import { traceText } from "../trace/counterexample-text.ts";
import type { ReportContext } from "./report-context.ts";
import { type CheckSubject, scenarioHeadLines } from "./titles.ts";

export const followedPathText = (
  followed: Followed,
  context: Pick<ReportContext, "inRounds" | "bounds" | "verbose">,
): string => {
  const { outcome, property, trace, faultyStep } = followed;
  const name = sanitize(property ?? "");
  const captions = {
    violates: { title: "counterexample", end: paint("bad", `violates ${name}`) },
    meets: { title: "witness", end: paint("good", `meets ${name}`) },
    holds: { title: "trace", end: "the run ends" },
  }[outcome];
  const layout = { verbose: context.verbose, hasEnding: outcome === "violates", faultyStep };
  return `${paragraphs([
    scenarioHeadLines(followed, context),
    traceText(sanitizeReport(trace), captions, context.inRounds, layout),
  ])}\n`;
};

/** @param story the replayed steps as text; null if they show no failure. */
export const savedTraceText = (recorded: CheckSubject, story: string | null): string =>
  `${paragraphs([scenarioHeadLines(recorded, { bounds: [] }), story === null ? [] : [story.trimEnd()]])}\n`;
