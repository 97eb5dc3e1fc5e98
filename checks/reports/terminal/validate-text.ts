/** Renders the report of `validate` for a terminal. */
import { counted, grouped } from "../../base/counted.ts";
import type { LimitOptions } from "../../results/report.ts";
import type { ValidateReport } from "../../results/validate-report.ts";
import { stopText } from "../text/limits.ts";
import { paint, sanitize, wrapped } from "../text/terminal.ts";

/** @param limits those that were given, to name the one that stopped the check. */
export const validateText = (report: ValidateReport, limits: LimitOptions = {}): string => {
  const { model, scenario, verdict, lines, rejection, violation, stopped } = report;
  const at = rejection ?? violation?.at;
  const counts = `${grouped(lines.explained)} of ${counted(lines.read, "line")} explained`;
  const details = [
    ...(stopped === null ? [] : [`Stopped by ${stopText(report, limits)}.`]),
    ...(violation === null ? [] : [`${violation.property} is violated.`]),
    ...(at ? [`${at.node}, ${at.file}:${at.line}`] : []),
    ...(rejection?.reasons ?? []).map(({ rule, text }) => `${rule ?? "state"}: ${text}`),
  ];
  return `${[
    `${paint("strong", sanitize(model))}, scenario ${sanitize(scenario)}`,
    `${paint(verdict === "explained" ? "good" : "bad", verdict.replace("-", " "))}: ${counts}`,
    ...details.map((text) => wrapped("  ", sanitize(text))),
  ].join("\n")}\n`;
};
