/** Renders the results of `linearize` for a terminal. */
import { counted } from "../../base/text.ts";
import { conclusionOf } from "../../results/conclusion.ts";
import type { HistoryReport } from "../../results/linearize-report.ts";
import { TONES } from "../render/summary.ts";
import { aligned, nonBreaking, paint, sanitize, widthMax, wrapped } from "../render/terminal.ts";
import { caveatText, drawingText, remarksOf, subjectText, verdictText } from "./history-report.ts";
import { sentenceText } from "./shortened.ts";
import { timeAxisText } from "./time-axis-text.ts";
import { callTable, timeAxisOf } from "./time-axis.ts";

const INDENT = "  ";

/** @param unreadable the number of history files that could not be read. */
export const historiesText = (reports: readonly HistoryReport[], unreadable: number): string => {
  const lines = reports.flatMap(linesOf).join("\n").trimEnd();
  if (reports.length + unreadable === 1) return `${lines}\n`;
  const others = unreadable === 0 ? "" : `; ${counted(unreadable, "file")} could not be read`;
  return `${lines}\n\n${summaryText(reports)}${others}\n`;
};

const linesOf = (report: HistoryReport): readonly string[] => {
  const { file, verdict, conflict, reason } = report;
  const start = `${sanitize(file)}: ${paint(TONES[conclusionOf(verdict)], nonBreaking(verdictText(report)))}`;
  // A vacuous verdict's reason ends in the guarantee, which must not wrap onto a line of its own.
  const apart = verdict === "vacuous" && reason !== null ? [sentenceText(reason)] : [];
  const why = reason === null || apart.length > 0 ? "" : `; ${sentenceText(reason)}`;
  const heading = wrapped(
    "",
    `${start} (${subjectText(report)})${caveatText(report)}${why}`,
    INDENT.length,
  );
  const remarks = [...apart, ...remarksOf(report)].map((remark) => wrapped(INDENT, remark));
  if (conflict === null) return [heading, ...remarks];
  const axis = timeAxisOf(conflict);
  const table = callTable(axis);
  const rows = axis.calls.every(({ index }) => index !== undefined)
    ? table
    : table.map((row, at) => [at === 0 ? "" : String(at), ...row]);
  return [
    heading,
    ...remarks,
    "",
    wrapped("", drawingText(report)),
    "",
    ...timeAxisText(axis, widthMax, INDENT),
    "",
    ...aligned(rows).map((line) => `${INDENT}${line}`),
    "",
  ];
};

const summaryText = (reports: readonly HistoryReport[]): string => {
  const numberOf = (verdict: HistoryReport["verdict"]): number =>
    reports.filter((report) => report.verdict === verdict).length;
  const parts = (["yes", "no", "unknown"] as const).map((one) => `${numberOf(one)} ${one}`);
  const assuming = reports.filter(({ assumptions }) => assumptions !== undefined).length;
  if (assuming > 0) parts[0] += ` (${assuming} with assumptions)`;
  if (numberOf("vacuous") > 0) parts.push(`${numberOf("vacuous")} vacuous`);
  return `${counted(reports.length, "history")}: ${parts.join(", ")}`;
};
