/** Builds the data of the HTML report on a test run against a real system. */
import { counted, sanitize } from "../../base/text.ts";
import { conclusionOfReport } from "../../results/conclusion.ts";
import type { StderrTail } from "../../results/test-report.ts";
import type { ValidateReport } from "../../results/validate-report.ts";
import { pageHeadline, withEnding } from "../render/ending.ts";
import { stripColours } from "../render/terminal.ts";
import { validateEnding } from "../validate/validate-ending.ts";
import { validateBody } from "../validate/validate-text.ts";
import { latencyPlotOf } from "./latency-plot.ts";
import { type DiagramLimits, diagramOf } from "./message-diagram.ts";
import type { LogView, RunPage } from "./page-data.ts";
import { conflictOf } from "./run-conflict.ts";
import { runEnding } from "./run-ending.ts";
import { type AnyRun, lineText, runSummary, stderrLines } from "./run-summary.ts";

const LIMITS: DiagramLimits = { lanes: 32, rows: 100, text: 400, isCompact: false };
/** The maximum number of characters that the page shows of one node's log. */
const MAX_LOG = 64_000;
/** The maximum number of characters that the page shows of all nodes' logs together. */
const MAX_LOGS = 640_000;

/**
 * Builds the data of the HTML report on a run.
 * @param command the command line that runs the test again with the same schedule of faults.
 */
export const pageOfRun = (run: AnyRun, command: string): RunPage => {
  const { report, logs = [] } = run;
  const conflict = conflictOf(run);
  const calls = conflict?.calls ?? [];
  const summary = runSummary(report);
  const { result, kind } = runEnding(report);
  return {
    kind: "test",
    ...summary,
    // The summary's headline of a pass includes its assumptions. That of a failure is for JUnit.
    headline: pageHeadline(
      summary.conclusion,
      summary.conclusion === "passed" ? summary.headline : result,
      kind,
    ),
    stderr: stderrLines(report),
    conflict: conflict && {
      reason: conflict.reason,
      table: conflict.table,
      faults: conflict.faults,
    },
    diagram: diagramOf(run, calls, LIMITS),
    plot: latencyPlotOf(run, calls),
    logs: logs.map((log) => logViewOf(log, Math.min(MAX_LOG, Math.ceil(MAX_LOGS / logs.length)))),
    validation: report.validation ? validationText(report.validation) : null,
    command: sanitize(command),
  };
};

const validationText = (report: ValidateReport): string =>
  stripColours(
    withEnding(validateBody(report, true), conclusionOfReport(report), validateEnding(report)),
  );

const logViewOf = ({ node, file, text, isCut }: StderrTail, maxLength: number): LogView => {
  const lines = text
    .slice(-maxLength)
    .replace(/\r?\n$/, "")
    .split(/\r?\n/);
  const part = isCut || text.length > maxLength ? "the last " : "";
  return {
    node: sanitize(node),
    extent: `${part}${counted(lines.length, "line")} of ${sanitize(file)}`,
    text: lines.map((line) => lineText(line, maxLength)).join("\n"),
  };
};
