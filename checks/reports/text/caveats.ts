/** The words that qualify a verdict, wherever one is shown. */
import type { CheckReport } from "../../results/report.ts";
import { listed } from "./listed.ts";
import { harmless } from "./terminal.ts";

export type Caveats = Pick<CheckReport, "assumptions" | "fallbacks" | "sampled">;

/** `, assuming that ...`, to follow a verdict; empty if it assumes nothing. */
export const assumingText = ({ assumptions = [] }: Pick<Caveats, "assumptions">): string =>
  assumptions.length === 0 ? "" : `, assuming that ${assumptions.join(", and that ")}`;

/** `, with NAME not checked, assuming that ...`, to follow the verdict of a check; mostly empty. */
export const qualifiersOf = (
  report: Pick<CheckReport, "verdict" | "properties" | "assumptions">,
): string => {
  const names = report.properties.flatMap(({ name, status }) =>
    status === "not-judged" ? [name] : [],
  );
  const isPass = report.verdict === "holds-within-bounds";
  return (
    (isPass && names.length > 0 ? `, with ${listed(names)} not checked` : "") + assumingText(report)
  );
};

/**
 * Prints the verdict to standard error if it assumes anything, where nothing else would show it.
 */
export const warnOfAssumptions = (report: CheckReport): void => {
  const { model, scenario, verdict, assumptions } = report;
  if (assumptions === undefined) return;
  process.stderr.write(`${harmless(`${model}, ${scenario}: ${verdict}${assumingText(report)}`)}\n`);
};

const NOT_USED = {
  symmetric: "symmetric is not used",
  countsVotes: "countsVotes is not used",
  lossy: "lossy is replaced by explicit drops",
};

/** One sentence for each reduction that was not used, and for each check on a sample. */
export const caveatNotes = ({ fallbacks = [], sampled = [] }: Caveats): readonly string[] => [
  ...fallbacks.map(
    ({ reduction, property, reason }) =>
      `${NOT_USED[reduction]}${property === null ? "" : ` for ${property}`}: ${reason}`,
  ),
  ...sampled.map((text) => `sampled ${text}`),
];
