/** The phrases that the terminal and the page of `transactions` share. */
import { counted, grouped } from "../../base/text.ts";
import type { TransactionsReport } from "../../histories/transactions/report.ts";
import { assumingText } from "../check/caveats.ts";
import { sanitize } from "../render/terminal.ts";

export interface FileReport extends TransactionsReport {
  readonly file: string;
}

const VERDICTS = {
  possible: ["good", "is possible"],
  excluded: ["bad", "is excluded"],
  vacuous: ["bad", "was not checked: vacuous"],
  unknown: ["doubtful", "is unknown"],
} as const;

export const verdictOf = (report: TransactionsReport) => {
  const { level, verdict = "unknown" } = report;
  const [tone, text] = VERDICTS[verdict];
  return { tone, verdict: `${level} ${text}${sanitize(assumingText(report))}` };
};

export const countsOf = (report: TransactionsReport): readonly string[] => {
  const { committed, aborted, unknown, ignored = {} } = report;
  return [
    `${counted(committed, "transaction")} committed`,
    ...(aborted > 0 ? [`${grouped(aborted)} aborted`] : []),
    ...(unknown > 0 ? [`${grouped(unknown)} with unknown outcome`] : []),
    ...Object.entries(ignored).map(([kind, count]) => `${counted(count, kind)} skipped`),
  ];
};
