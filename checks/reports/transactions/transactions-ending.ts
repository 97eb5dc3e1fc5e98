/** Words the ending of `transactions` for one history. */
import { nonEmptyTexts } from "../../base/text.ts";
import type { TransactionsReport } from "../../results/transactions-report.ts";
import type { Ending } from "../render/ending.ts";
import { withRefusals } from "../render/refusals.ts";
import { anomalyViewOf } from "./anomaly-view.ts";
import type { FileReport } from "./transactions-wording.ts";

const NEXT_STEPS = {
  possible: undefined,
  excluded: {
    text: "use stronger isolation or locks; if a weaker level is enough, name it with --consistency",
  },
  vacuous: { text: "record a history in which transactions commit and read" },
  unknown: { text: "allow more time or memory, or check a shorter history" },
};

export const transactionsEnding = (report: FileReport): Ending => {
  const { file, level, verdict = "unknown", reason, notes = [], assumptions = [] } = report;
  const ending = {
    subject: file,
    result: {
      possible: `the history has no anomaly that ${level} forbids`,
      excluded: `the history violates the isolation level ${level}`,
      vacuous: `the check of ${level} is vacuous`,
      unknown: `it is unknown whether the history satisfies ${level}`,
    }[verdict],
    details: nonEmptyTexts([...anomalyCauses(report), reason, ...notes]),
    assumed: assumptions,
    next: NEXT_STEPS[verdict],
  };
  return withRefusals(ending, report.refused);
};

/** Names the gravest anomaly that the checked level forbids; empty if there is none. */
export const anomalyCauses = ({ isExcluded, anomalies }: TransactionsReport): readonly string[] =>
  anomalies
    .slice(0, isExcluded ? 1 : 0)
    .map(anomalyViewOf)
    .map(({ name, title }) => `${name}: ${title}`);
