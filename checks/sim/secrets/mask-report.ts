/**
 * Masks the credentials in a world's report, from which the terminal's text, JSON, HTML and Mermaid
 * are all rendered. The runs themselves use the real values, so masking changes no verdict or replay.
 */
import type { WorldReport } from "../../results/world-report.ts";
import type { Run } from "../kernel/interfaces.ts";
import { createMasker } from "./mask-text.ts";
import { envVariablesOf } from "./variables.ts";

/** The report's fields that `replay` needs, or whose values the format fixes. All others are masked. */
const VERBATIM_FIELDS = new Set([
  "verdict",
  "stopped",
  "conclusion",
  "properties",
  "bounds",
  "search",
  "token",
  "event",
  "action",
  "kind",
  "session",
  "segment",
]);
/** The report's fields that hold the user's own data, in which even a key may be a credential. */
const DATA_FIELDS = new Set(["observed", "seen", "calls"]);

/** @param runs the runs that the report describes. */
export const maskReport = (report: WorldReport, runs: readonly Run[]): WorldReport => {
  const names = [report.world, ...report.hosts, ...report.properties.map(({ name }) => name)];
  const mask = createMasker(envVariablesOf(runs), names);

  const maskValue = (value: unknown, isData: boolean): unknown => {
    if (typeof value === "string") return names.includes(value) ? value : mask(value);
    if (typeof value !== "object" || value === null) return value;
    if (Array.isArray(value)) return value.map((item) => maskValue(item, isData));

    const fields = Object.entries(value).map(([key, field]) => {
      if (isData) return [mask(key), maskValue(field, true)];
      return [key, VERBATIM_FIELDS.has(key) ? field : maskValue(field, DATA_FIELDS.has(key))];
    });
    return Object.fromEntries(fields);
  };
  return maskValue(report, false) as WorldReport;
};
