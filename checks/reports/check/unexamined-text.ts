/** Says that a pass may lack notes which the plain search would give. */
import type { CheckReport } from "../../results/report.ts";

export const unexaminedNotes = ({
  unexamined,
  method,
  reduced,
}: CheckReport): readonly string[] => {
  if (unexamined === undefined) return [];

  const reduction = reduced === undefined ? "countsVotes" : "reduce";
  const technique = method === "search" ? reduction : method;
  return [`with ${technique}, unused parts of the model may go unnoticed`];
};
