/** Builds the HTML page data for `test`: one run against a real system. */
import { counted } from "../../base/text.ts";
import type { ProgramRun } from "../../harness/maelstrom/report.ts";
import type { LogView, RunPage } from "../render/page-document.ts";
import { plain, sanitize } from "../render/terminal.ts";
import { anomalyViewOf } from "../transactions/anomaly-view.ts";
import { validateText } from "../validate/validate-text.ts";
import { plotOf } from "./latency-plot.ts";
import { diagramOf, type DiagramLimits } from "./message-diagram.ts";
import { conflictOf } from "./run-conflict.ts";
import { lineText, summaryOf, type AnyRun } from "./run-summary.ts";

const LIMITS: DiagramLimits = { lanes: 32, rows: 100, text: 400, isCompact: false };
/** Characters of one log, and of all logs together. */
const [MAX_LOG, MAX_LOGS] = [64_000, 640_000];

/** @param command the command line that repeats the run's faults. */
export const pageOfRun = (run: AnyRun, command: string): RunPage => {
  const { report, logs = [] } = run;
  const conflict = conflictOf(run);
  const calls = conflict?.calls ?? [];
  return {
    kind: "test",
    ...summaryOf(report),
    conflict: conflict && {
      reason: "axis" in conflict.reason ? conflict.reason : anomalyViewOf(conflict.reason),
      table: conflict.table,
      faults: conflict.faults,
    },
    diagram: diagramOf(run, calls, LIMITS),
    plot: plotOf(run, calls),
    logs: logs.map((log) => logViewOf(log, Math.min(MAX_LOG, Math.ceil(MAX_LOGS / logs.length)))),
    validation: report.validation ? plain(validateText(report.validation)) : null,
    command: sanitize(command),
  };
};

const logViewOf = (
  { node, file, text, isCut }: ProgramRun["logs"][number],
  most: number,
): LogView => {
  const lines = text
    .slice(-most)
    .replace(/\r?\n$/, "")
    .split(/\r?\n/);
  const part = isCut || text.length > most ? "the last " : "";
  return {
    node: sanitize(node),
    extent: `${part}${counted(lines.length, "line")} of ${sanitize(file)}`,
    text: lines.map((line) => lineText(line, most)).join("\n"),
  };
};
