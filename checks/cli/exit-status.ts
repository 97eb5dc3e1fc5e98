/** Exit statuses of commands, derived from their reports. */
import type { Cell } from "../results/bounds-report.ts";
import type { CheckAllReport } from "../results/check-all-report.ts";
import type { CheckReport } from "../results/report.ts";

export type ExitStatus = 0 | 1 | 2 | 3;

export const statusOf = (report: CheckReport, differences: readonly string[]): ExitStatus => {
  if (report.stopped === "interrupt" && report.verdict === "budget-exceeded") return 3;
  if (differences.length === 0) return 0;
  if (report.verdict === "invalid-model") return 2;
  return report.verdict === "budget-exceeded" ? 3 : 1;
};

/** The most severe exit status: invalid input (2), unexpected result (1), exhausted budget (3). */
export const worstOf = (statuses: readonly ExitStatus[]): ExitStatus =>
  ([2, 1, 3] as const).find((status) => statuses.includes(status)) ?? 0;

/** The most severe exit status of all checks. An interrupted run counts as an exhausted budget. */
export const statusOfAll = ({ results, interrupted }: CheckAllReport): ExitStatus => {
  const statuses = results.map((result) => statusOf(result, result.differences));
  return worstOf(interrupted === true ? [...statuses, 3] : statuses);
};

export const statusOfCell = ({ verdict, expected, interrupted }: Cell): ExitStatus => {
  if (verdict === "budget-exceeded") return 3;
  if (verdict === "vacuous") return 1;
  if (expected !== null && expected !== "n/a" && expected !== verdict) return 1;
  return interrupted ? 3 : 0;
};
