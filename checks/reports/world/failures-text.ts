/** Describes the distinct failures that a search with the option `failures` has found. */
import { counted, grouped, listed, nonEmptyTexts, sanitize } from "../../base/text.ts";
import type { WorldFailure, WorldReport } from "../../results/world-report.ts";
import { paint, wrapText } from "../render/terminal.ts";
import type { FailureView } from "./page-data.ts";

export const consequenceNotes = ({ after }: Pick<WorldFailure, "after">): readonly string[] =>
  after === undefined
    ? []
    : [
        `The same run first violates ${listed(after.map((name) => `"${name}"`))}, which may be the cause.`,
      ];

export const failureViews = ({ failures = [], search }: WorldReport): readonly FailureView[] =>
  failures.map((failure) => {
    const { property, reason, source, runs, deviations, token } = failure;
    const share = `${grouped(runs)} of ${counted(search.runs, "run")}`;
    const size = `its token has ${counted(deviations.length, "deviation")}`;
    return {
      title: sanitize(
        `${property}${source === null ? "" : `, at ${source}`}: in ${share}; ${size}`,
      ),
      sentences: nonEmptyTexts([reason, ...consequenceNotes(failure)]).map(sanitize),
      token,
    };
  });

/** @param replayOf returns the command or the call that replays a token. */
export const failureLines = (
  report: WorldReport,
  replayOf: (token: string) => string,
): readonly string[] => {
  const lines = failureViews(report).flatMap(({ title, sentences, token }, at) => [
    wrapText(`${at + 1}. `.padStart(5), title),
    ...sentences.map((sentence) => wrapText("     ", sentence)),
    `     ${at === 0 ? "Its run is shown above." : sanitize(replayOf(token))}`,
  ]);
  return lines.length === 0 ? [] : [paint("strong", "distinct failures"), ...lines];
};
