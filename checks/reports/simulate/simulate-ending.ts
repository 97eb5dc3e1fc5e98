/** Words the ending of the report of `simulate` for a valid model. */
import { unspentBudgetText } from "../../analyses/simulate/spending.ts";
import { counted, grouped, listed, nonEmptyTexts } from "../../base/text.ts";
import { isNamed } from "../../model/instance/for-each.ts";
import { hasCheckedNothing } from "../../results/conclusion.ts";
import { NOT_CHECKED_REASONS } from "../../results/constants.ts";
import type { NotChecked, SimulateReport } from "../../results/simulate-report.ts";
import { splitAccepted } from "../check/accepted.ts";
import { caveatPhrases, warningParts } from "../check/caveats.ts";
import { type StatedExpectation, withExpectation } from "../check/expectation-ending.ts";
import { stopText } from "../check/stop-text.ts";
import { scopeParts, subjectOfCheck } from "../check/titles.ts";
import { unexercisedParts } from "../check/unexercised-text.ts";
import { violationEnding } from "../check/violation-ending.ts";
import { type Ending, extendEnding } from "../render/ending.ts";
import { withRefusals } from "../render/refusals.ts";
import type { SimulateTextOptions } from "./simulate-text.ts";

export const simulateEnding = (report: SimulateReport, options: SimulateTextOptions): Ending => {
  const { rest, assumed } = splitAccepted(report);
  const ending = extendEnding(
    verdictEnding(report, options),
    { notCovered: uncheckedPhrases(report), assumed: caveatPhrases(report) },
    report.verdict === "nothing-found" ? scopeParts(report, options) : {},
    { notes: unspentNotes(report), assumed },
    warningParts(rest.warnings),
    unexercisedParts({ ...rest, adversary: null }),
    { next: { text: moreSchedulesText(report) } },
    options.beyondPass ?? {},
  );
  const expectation = expectationOf(report, options);
  const isExpected = (expectation?.differences.length ?? 0) === 0;
  const refused = isExpected && !hasCheckedNothing(report) ? report.refused : [];
  return withRefusals(withExpectation(ending, report.verdict, expectation), refused);
};

const moreSchedulesText = ({ random: { guided, runs } }: SimulateReport): string =>
  guided
    ? `run it again with --runs ${10 * runs}, or use check, which tries all schedules`
    : "run it again without --no-guided, since guided schedules find deeper bugs";

const verdictEnding = (report: SimulateReport, options: SimulateTextOptions): Ending => {
  const { verdict, property, counterexample, random, stopped, notChecked } = report;
  const subject = subjectOfCheck(report, options);
  if (verdict === "violated")
    return extendEnding(
      violationEnding(subject, property!, counterexample, options.inRounds, report.faultyStep),
      {
        details: [
          `The counterexample was shrunk from schedule ${grouped(random.done)}, and may not be the shortest.`,
        ],
        next: options.next,
      },
    );

  const scope = notChecked.length > 0 ? " of a checked property" : "";
  const result = `no violation${scope} in ${counted(random.done, "random schedule")}`;
  const gaps = { notCovered: ["all other schedules"], notes: unreachedPhrases(report) };
  if (verdict === "budget-exceeded")
    return {
      subject,
      result: `stopped by ${stopText({ stopped, memoryLimit: null }, options.limits)}`,
      details: [result],
      ...gaps,
      next: { text: "let the simulation go further, or ask for fewer --runs" },
    };

  if (!hasCheckedNothing(report)) return { subject, kind: "sample", result, ...gaps };
  return {
    subject,
    result: "these schedules could check no property",
    ...gaps,
    next: { text: "use check instead, at a smaller size if need be" },
  };
};

const expectationOf = (
  { property, scenario, bug }: SimulateReport,
  { expected }: SimulateTextOptions,
): StatedExpectation | undefined => {
  if (expected === null) return undefined;
  return {
    of: bug === null ? ` of scenario ${scenario}` : ` of the bug ${bug}`,
    differences: isNamed(property, expected)
      ? []
      : [`property: expected ${expected}, actual ${property ?? "none"}`],
  };
};

const unreachedPhrases = ({ coverage, refused = [] }: SimulateReport): readonly string[] => {
  const isStated = refused.some(({ kind }) => kind === "unmet-witness");
  const unfired = coverage.rules.filter(({ times }) => times === 0).map(({ rule }) => rule);
  const unmet = coverage.witnesses.filter(({ runs }) => runs === 0).map(({ property }) => property);
  return nonEmptyTexts([
    unfired.length > 0 && `rules that never fired: ${unfired.join(", ")}`,
    unmet.length > 0 && !isStated && `no schedule has met the property ${listed(unmet, "or")}`,
  ]);
};

const WHY_NOT_CHECKED: Readonly<Record<NotChecked["reason"], string>> = {
  "not-quiescent": "no schedule became quiescent, except at a limit or bound of the scenario",
  "other-expected": "another property is expected to be violated (--property selects one)",
  rounds: "this is not supported in synchronous rounds",
  "open-search": "a search for the goal met a limit, a bound or too many states",
  stutters: "no step changed the state of the specification",
};

/** Names the properties that were checked only in part or not at all. */
const uncheckedPhrases = (report: SimulateReport): readonly string[] => {
  const { partlyChecked, notChecked, property, random } = report;
  const phrase = (properties: readonly { readonly name: string }[], why: string) =>
    properties.length > 0 && `${listed(properties.map(({ name }) => name))}, ${why}`;
  return nonEmptyTexts([
    phrase(
      partlyChecked.filter(({ name }) => name !== property),
      random.guided
        ? "except at the ends and on the cycles of these schedules"
        : "except in quiescent states",
    ),
    ...NOT_CHECKED_REASONS.map((reason) =>
      phrase(
        notChecked.filter((entry) => entry.reason === reason),
        `since ${WHY_NOT_CHECKED[reason]}`,
      ),
    ),
  ]);
};

const unspentNotes = ({ unspent }: SimulateReport): readonly string[] =>
  unspent ? [`no schedule has used ${listed(unspent.map(unspentBudgetText), "or")}`] : [];
