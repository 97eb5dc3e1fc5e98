/** Words the ending of `linearize` for one history. */
import { nonEmptyTexts } from "../../base/text.ts";
import type { HistoryReport } from "../../results/linearize-report.ts";
import type { Ending } from "../render/ending.ts";
import { withRefusals } from "../render/refusals.ts";
import { nonBreaking } from "../render/terminal.ts";
import {
  conflictCauses,
  furtherAnomaliesOf,
  historyHints,
  historyNotes,
  ignoredInputNotes,
  satisfiedText,
  subjectText,
  unsatisfiedText,
} from "./history-wording.ts";
import { sentenceText } from "./shortened.ts";

const NEXT_STEPS = {
  yes: undefined,
  no: { text: "look up the conflicting calls in the system's logs, to find where it went wrong" },
  unknown: { text: "raise --timeout or --max-memory, or record fewer concurrent calls" },
  vacuous: { text: "record a history in which writes and later reads succeed" },
};

/** The step after an unknown verdict of a checker that needs no search, and so has hit no limit. */
const WITHOUT_SEARCH = {
  text: "end the history with a final read that succeeds on every node, and keep unknown outcomes few",
};

export const historyEnding = (report: HistoryReport): Ending => {
  const { file, verdict, reason, assumptions = [], warnings = [] } = report;
  // A line break must not separate "linearizable" from the words that deny it.
  const result = nonBreaking(resultOf(report));
  // The assumptions of a pass name those guesses in reading the file that it depends on.
  const guesses = verdict === "yes" ? [] : warnings;

  const ending = {
    subject: file,
    result: `${result} (${subjectText(report)})`,
    details: nonEmptyTexts([
      reason && sentenceText(reason),
      ...conflictCauses(report),
      ...furtherAnomaliesOf(report),
      ...ignoredInputNotes(report),
      ...historyNotes(report),
    ]),
    assumed: assumptions.map(sentenceText),
    warnings: [...guesses.map((text) => sentenceText(`line ${text}`)), ...historyHints(report)],
    next:
      verdict === "unknown" && report.anomalies !== undefined
        ? WITHOUT_SEARCH
        : NEXT_STEPS[verdict],
  };
  return withRefusals(ending, report.refused);
};

const resultOf = (report: HistoryReport): string =>
  ({
    yes: `the history ${satisfiedText(report)}`,
    no: `the history ${unsatisfiedText(report)}`,
    unknown: `it is unknown whether the history ${satisfiedText(report)}`,
    vacuous: "the check is vacuous",
  })[report.verdict];
