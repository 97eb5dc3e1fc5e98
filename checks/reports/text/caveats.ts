/** The words that qualify a verdict, wherever one is shown. */
import type { CheckReport } from "../../results/report.ts";
import { listed } from "./listed.ts";
import { harmless } from "./terminal.ts";

export type Caveats = Pick<CheckReport, "assumptions" | "fallbacks" | "sampled">;

/** `, assuming that ...`, to follow a verdict; empty if it assumes nothing. */
export const assumingText = ({ assumptions = [] }: Pick<Caveats, "assumptions">): string =>
  assumptions.length === 0 ? "" : `, assuming that ${assumptions.join(", and that ")}`;

/** `, except for NAME (not checked)`, to follow "holds"; empty if all was checked. */
export const uncheckedText = ({
  verdict,
  properties,
}: Pick<CheckReport, "verdict" | "properties">): string => {
  const names = properties.flatMap(({ name, status }) => (status === "not-judged" ? [name] : []));
  const isPass = verdict === "holds-within-bounds";
  return isPass && names.length > 0 ? `, with ${listed(names)} not checked` : "";
};

/**
 * Prints the verdict to standard error if it assumes anything, where nothing else would show it.
 */
export const warnOfAssumptions = (report: CheckReport): void => {
  const { model, scenario, verdict, assumptions } = report;
  if (assumptions === undefined) return;
  process.stderr.write(`${harmless(`${model}, ${scenario}: ${verdict}${assumingText(report)}`)}\n`);
};

/** One sentence for each reduction that was not used, and for each check on a sample. */
export const caveatNotes = ({ fallbacks = [], sampled = [] }: Caveats): readonly string[] => [
  ...fallbacks.map(
    ({ reduction, property, reason }) =>
      `${reduction} is not used${property === null ? "" : ` for ${property}`}: ${reason}`,
  ),
  ...sampled.map((text) => `sampled ${text}`),
];
