/** Renders the evidence of `linearize` for a terminal. */
import type { HistoryReport } from "../../results/linearize-report.ts";
import { alignColumns, REPORT_WIDTH, wrapText } from "../render/terminal.ts";
import { timelineCaption } from "./history-wording.ts";
import { timeAxisText } from "./time-axis-text.ts";
import { callTable, timeAxisOf } from "./time-axis.ts";

const INDENT = "  ";

/** Draws the calls that violate the guarantee; empty if there are none. */
export const historyBody = (report: HistoryReport): string => {
  const { conflict } = report;
  if (conflict === null) return "";

  const axis = timeAxisOf(conflict);
  const table = callTable(axis);
  const rows = axis.calls.every(({ index }) => index !== undefined)
    ? table
    : table.map((row, index) => [index === 0 ? "" : String(index), ...row]);
  return [
    wrapText("", timelineCaption(report)),
    "",
    ...timeAxisText(axis, REPORT_WIDTH, INDENT),
    "",
    ...alignColumns(rows).map((line) => `${INDENT}${line}`),
    "",
  ].join("\n");
};
