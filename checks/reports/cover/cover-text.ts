/** Renders the report of `cover`: what the runs cover, and what they do not. */
import { counted, grouped, listed, nonEmptyTexts, sanitize } from "../../base/text.ts";
import type { CoverReport, UncoveredTarget } from "../../results/cover-report.ts";
import { assumingText } from "../check/caveats.ts";
import { adviceItem } from "../check/diagnosis-text.ts";
import { problemLines } from "../check/failure-text.ts";
import { commandLinesOf } from "../check/next-command.ts";
import type { ReportContext } from "../check/report-context.ts";
import { stopText } from "../check/stop-text.ts";
import { scenarioHead } from "../check/titles.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { rowLines, summaryText } from "../render/summary-text.ts";
import { filledRows, type Row, verdictSummary, type Wording } from "../render/summary.ts";
import { paint } from "../render/terminal.ts";
import { traceText } from "../trace/counterexample-text.ts";

export const coverText = (report: CoverReport, context: ReportContext): string => {
  const summary = {
    ...scenarioHead(report, context),
    ...verdictSummary(report.verdict, wordingOf(report, context)),
    notes: [
      ...report.uncovered.map((target): Row => ["not covered", uncoveredText(target)]),
      ...notesOf(report),
      ...(report.check.warnings ?? []).map((text): Row => ["warning", text]),
    ],
    rows: filledRows([["explored", context.verbose && counted(report.states, "state")]]),
  };
  const targets = report.covered.map(({ name, file, step }): Row => [
    `${file}, step ${step}`,
    name,
  ]);
  const sections = [
    context.verbose ? rowLines(targets) : [],
    failureLines(report, context),
    adviceLines(report),
    commandLinesOf({ ...context, verbose: false }),
  ];
  return summaryText(summary, { sections });
};

const wordingOf = (report: CoverReport, { limits }: ReportContext): Wording => {
  const { check, runs, uncovered } = report;
  switch (report.verdict) {
    case "covered":
      return [
        uncovered.length === 0 ? "covered" : "covered, as far as the scenario reaches",
        runsText(report),
      ];
    case "violated":
      return [
        `violated: ${check.property}`,
        "A model that violates a property gives no runs. If the violation is intended, select the other properties with --property.",
      ];
    case "invalid-model":
      return ["invalid model"];
    case "vacuous":
      return ["vacuous", ...check.vacuity, runs.length > 0 ? runsText(report) : "There is no run."];
    case "budget-exceeded":
      return [
        "budget exceeded",
        `Stopped by ${stopText(report, limits)}. Nothing is known about the states that were not examined.`,
        runs.length > 0 ? runsText(report) : "There is no run.",
      ];
  }
};

const runsText = ({ runs, covered }: CoverReport): string => {
  const branches = covered.filter(({ kind }) => kind === "branch");
  const rules = new Set(branches.map(({ rule }) => rule));
  const chosen = branches.filter(({ outcome }) => outcome !== null);
  const outcomes = new Set(chosen.map(({ rule, outcome }) => `${rule} ${outcome}`));
  const faults = covered.filter(({ kind }) => kind === "fault");
  const steps = runs.reduce((sum, { length }) => sum + length, 0);
  const parts = nonEmptyTexts([
    counted(rules.size, "rule"),
    outcomes.size > 0 && counted(outcomes.size, "outcome"),
    `${grouped(branches.length)} ${branches.length === 1 ? "branch" : "branches"}`,
    faults.length > 0 && counted(faults.length, "fault"),
  ]);
  const verb = runs.length === 1 ? "covers" : "cover";
  return `${counted(runs.length, "run")} with ${counted(steps, "step")} in all ${verb} ${listed(parts)}.`;
};

const uncoveredText = ({ kind, name, reason }: UncoveredTarget): string => {
  if (reason === "limit") return `${name} was not reached before the limit`;
  return `${name} ${kind === "rule" ? "never fires" : "is never used"} in this scenario`;
};

const notesOf = ({ check, runs, obsolete = [] }: CoverReport): readonly Row[] => {
  if (runs.length === 0) return [];
  return nonEmptyTexts([
    check.verdict === "budget-exceeded" &&
      "the check did not finish, so a run may violate a property",
    check.skipped.length > 0 && `a run may violate what was not checked: ${listed(check.skipped)}`,
    check.assumptions !== undefined && `the check found no violation${assumingText(check)}`,
    obsolete.length > 0 && `no run delivers a message once it is obsolete: ${listed(obsolete)}`,
  ]).map((text) => ["note", text]);
};

/** Says how to get a complete set of runs after a limit has stopped one of the two searches. */
const adviceLines = ({ verdict, stopped, problem, check }: CoverReport): readonly string[] => {
  if (verdict !== "budget-exceeded" || stopped === "interrupt" || problem !== null) return [];
  const advice = [
    check.verdict === "budget-exceeded"
      ? "the check of the model did not finish: run the command check with the same options, " +
        "which looks for the cause and suggests bounds"
      : "the check of the model finished, but the search for runs did not: it uses no reductions, " +
        "so it can be far larger",
    "bound the scenario with smaller parameters, fewer faults or limits; if it is finite, you can " +
      "instead allow more states, depth, time or memory",
    "if a loop writes to a store, give it a limit in the scenario even if check needs none, since " +
      "cover keeps the real versions, which grow with each write",
  ];
  return ["what may help:", ...advice.map((text) => adviceItem(text))];
};

const failureLines = (report: CoverReport, context: ReportContext): readonly string[] => {
  const { counterexample, property } = report.check;
  if (report.problem !== null) return problemLines(sanitizeReport(report.problem), context);
  if (counterexample === null) return [];
  const end = paint("bad", `violates ${sanitize(property ?? "")}`);
  return traceText(
    sanitizeReport(counterexample),
    { title: "counterexample", end },
    false,
    context,
  );
};
