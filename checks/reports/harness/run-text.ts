/** Renders the report on a test run against a real system for a terminal. */
import { conclusionOfReport } from "../../results/conclusion.ts";
import type { ValidateReport } from "../../results/validate-report.ts";
import { timeAxisText } from "../histories/time-axis-text.ts";
import { assumptionList } from "../render/assumption-list.ts";
import { withEnding } from "../render/ending.ts";
import { headLines, rowLines } from "../render/summary-text.ts";
import { filledRows } from "../render/summary.ts";
import {
  wrapAfterPrefix,
  alignLeadingColumns,
  paragraphs,
  REPORT_WIDTH,
} from "../render/terminal.ts";
import { anomalyText } from "../transactions/transactions-text.ts";
import { validateEnding } from "../validate/validate-ending.ts";
import { validateBody } from "../validate/validate-text.ts";
import { diagramLines, TERMINAL_DIAGRAM_LIMITS } from "./message-diagram-text.ts";
import { diagramOf } from "./message-diagram.ts";
import { conflictOf, type RunConflict } from "./run-conflict.ts";
import { runAssumptions, runEnding } from "./run-ending.ts";
import { type AnyRun, runSummary, stderrLines } from "./run-summary.ts";

const INDENT = "  ";
const LAYOUT = { labelWidth: 10, breaksWords: true };

/**
 * Returns the result of `runWorkload` as text: its bounds, metrics and verdict, and any calls that
 * violate the guarantee.
 *
 * @example
 * ```ts
 * import { runText, type WorkloadRun } from "strategos/harness";
 *
 * declare const run: WorkloadRun;
 *
 * console.log(runText(run));
 * ```
 * @category Results
 */
export const runText = (run: AnyRun): string =>
  withEnding(runBody(run), conclusionOfReport(run.report), runEnding(run.report));

/** Renders all that precedes the ending: the bounds, the metrics, and the evidence of a failure. */
export const runBody = (run: AnyRun): string => {
  const { validation } = run.report;
  const stderr = stderrLines(run.report);
  const conflict = conflictOf(run);
  const diagram = diagramOf(run, conflict?.calls ?? [], TERMINAL_DIAGRAM_LIMITS);

  const sections = [
    headLines(runSummary(run.report), LAYOUT),
    stderr.length === 0 ? [] : ["its standard error ends with:", ...stderr.flatMap(quotedLines)],
    ...(conflict === null ? [] : conflictParts(conflict)),
    ...(diagram === null
      ? []
      : [[wrapAfterPrefix("", `${diagram.caption}:`)], diagramLines(diagram)]),
    validation === undefined ? [] : validationLines(validation),
    assumptionList(runAssumptions(run.report)),
  ];
  return `${paragraphs(sections)}\n`;
};

/** Renders the check of the logs, with what it covered, which is too long for the run's ending. */
const validationLines = (validation: ValidateReport): readonly string[] => {
  const rows = filledRows([["covered", validateEnding(validation).covered?.join("; ")]]);
  return [validateBody(validation).trimEnd(), ...rowLines(rows, { labelWidth: 11 })];
};

/**
 * Quotes a line of standard error behind a `│`. The line is split at a fixed width instead of at
 * spaces, which preserves the indentation of stack traces.
 */
const quotedLines = (line: string): readonly string[] =>
  (line.match(new RegExp(`.{1,${REPORT_WIDTH - 4}}`, "gu")) ?? [""]).map((part) =>
    `${INDENT}│ ${part}`.trimEnd(),
  );

const conflictParts = ({ reason, table, faults }: RunConflict): readonly (readonly string[])[] => {
  const starts = alignLeadingColumns(table.map((row) => row.slice(0, -1)));
  return [
    ...("axis" in reason
      ? [[wrapAfterPrefix("", reason.sentence)], timeAxisText(reason.axis, REPORT_WIDTH, INDENT)]
      : [anomalyText(reason)]),
    table.map((row, index) => wrapAfterPrefix(INDENT + starts[index]!, row.at(-1)!)),
    faults.map((text, index) =>
      wrapAfterPrefix(INDENT + (index === 0 ? "faults  " : "        "), text),
    ),
  ];
};
