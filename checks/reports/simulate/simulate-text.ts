/** Renders the report of `simulate` for a model: the result of many random runs (schedules). */
import { unspentBudgetText } from "../../analyses/simulate/spending.ts";
import { counted, nonEmptyTexts, grouped, listed, sanitize } from "../../base/text.ts";
import { isNamed } from "../../model/instance/for-each.ts";
import { conclusionOf } from "../../results/conclusion.ts";
import { MAX_COUNTED_STATES, NOT_CHECKED_REASONS } from "../../results/constants.ts";
import type { NotChecked, SimulateReport } from "../../results/simulate-report.ts";
import { assumingText } from "../check/caveats.ts";
import { commandLinesOf } from "../check/next-command.ts";
import { passRemedyLines } from "../check/pass-remedies.ts";
import type { ReportContext } from "../check/report-context.ts";
import { stopText } from "../check/stop-text.ts";
import { scenarioHead } from "../check/titles.ts";
import { firedText, secondsText } from "../render/numbers.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { reproductionLines, summaryText } from "../render/summary-text.ts";
import { filledRows, type Row, type Summary, type Wording } from "../render/summary.ts";
import { paint, wrapText } from "../render/terminal.ts";
import { traceText } from "../trace/counterexample-text.ts";

interface SimulateTextOptions extends ReportContext {
  /** Whether the scenario has a state constraint (`within`) at which schedules can end. */
  readonly isBounded: boolean;
  /** The property that the scenario or bug is expected to violate, if any. */
  readonly expected: string | null;
}

export const simulateText = (report: SimulateReport, options: SimulateTextOptions): string => {
  const { counterexample, property } = report;
  const captions = { title: "found", end: paint("bad", `violates ${sanitize(property ?? "")}`) };
  const commands =
    counterexample === null ? reproductionLines(options.again) : commandLinesOf(options);
  return summaryText(simulateSummary(report, options), {
    sections: [
      counterexample === null
        ? passRemedyLines(options.passRemedies)
        : traceText(sanitizeReport(counterexample), captions, options.inRounds, options),
      [...expectationOf(report, options), ...commands],
    ],
  });
};

/**
 * Compares the violation found with the expected one. If none is expected, the verdict says all.
 */
const expectationOf = (
  { property, scenario, bug }: SimulateReport,
  { expected, verbose }: SimulateTextOptions,
): readonly string[] => {
  if (expected === null && (property === null || !verbose)) return [];
  const subject = bug === null ? `scenario ${scenario}` : `the bug ${bug}`;
  if (isNamed(property, expected)) return [paint("good", sanitize(`as expected of ${subject}`))];
  const reason = `property: expected ${expected ?? "none"}, actual ${property ?? "none"}`;
  return [paint("bad", "not as expected"), wrapText("  ", sanitize(reason))];
};

const simulateSummary = (report: SimulateReport, options: SimulateTextOptions): Summary => {
  const { seed, runs, steps, guided } = report.random;
  const schedules = counted(runs, guided ? "guided schedule" : "schedule");
  const [headline, ...sentences] = wordingOf(report, options);
  const conclusion = conclusionOf(report.verdict);
  const gaps = [...uncheckedSentences(report), ...unspentSentences(report)];
  const isPass = conclusion === "passed";

  return {
    ...scenarioHead(report, options),
    setting: [["budget", `${schedules} of at most ${grouped(steps)} steps, seed ${seed}`]],
    // Do not colour the result as a pass if a property was not fully checked, or if an expected
    // violation was not found.
    conclusion:
      isPass && (gaps.length > 0 || options.expected !== null) ? "incomplete" : conclusion,
    headline,
    sentences: [...sentences, ...gaps, ...(isPass && !guided ? [GUIDED_HINT] : [])],
    notes: (report.warnings ?? []).map((text) => ["warning", text]),
    rows: report.verdict === "violated" && !options.verbose ? [] : coverageRows(report, options),
  };
};

const GUIDED_HINT = "These schedules were not guided: --guided finds deeper bugs.";

const NOT_EXHAUSTIVE =
  "A simulation can show that there are violations, and never that there are none.";

const wordingOf = (report: SimulateReport, { limits }: SimulateTextOptions): Wording => {
  const { property, random, stopped } = report;
  switch (report.verdict) {
    case "violated":
      return [
        `violated: ${property ?? ""}${assumingText(report)}`,
        `Schedule ${grouped(random.done)} violates the property; the shrunk trace follows.`,
      ];
    case "nothing-found": {
      const checked = uncheckedSentences(report).length === 0 ? "anything" : "a checked property";
      return [
        `nothing found${assumingText(report)}`,
        `No sampled schedule violates ${checked}; other schedules were not checked.`,
        NOT_EXHAUSTIVE,
      ];
    }
    case "budget-exceeded":
      return [
        "budget exceeded",
        `Stopped by ${stopText({ stopped, memoryLimit: null }, limits)} after ` +
          `${counted(random.done, "schedule")}; nothing was found in them.`,
        NOT_EXHAUSTIVE,
      ];
    case "invalid-model":
      return ["invalid model"];
  }
};

const WHY_NOT_CHECKED: Readonly<Record<NotChecked["reason"], string>> = {
  "not-quiescent": "no schedule became quiescent, except at a limit or bound of the scenario",
  "other-expected": "another property is expected to be violated (--property selects one)",
  rounds: "this is not supported in synchronous rounds",
  "open-search": "a search for the goal met a limit, a bound or too many states",
  stutters: "no step changed the state of the specification",
};

/** Names the properties that were checked only in part, or not at all. */
const uncheckedSentences = (report: SimulateReport): readonly string[] => {
  const { partlyChecked, notChecked, property, random } = report;
  const line = (
    label: string,
    properties: readonly { readonly name: string }[],
  ): readonly string[] =>
    properties.length === 0 ? [] : [`${label}: ${properties.map(({ name }) => name).join(", ")}.`];
  return [
    ...line(
      random.guided
        ? "Checked only at the ends and on the cycles of these schedules"
        : "Checked only in quiescent states, not on cycles",
      partlyChecked.filter(({ name }) => name !== property),
    ),
    ...NOT_CHECKED_REASONS.flatMap((reason) =>
      line(
        `Not checked, since ${WHY_NOT_CHECKED[reason]}`,
        notChecked.filter((entry) => entry.reason === reason),
      ),
    ),
  ];
};

const unspentSentences = ({ unspent }: SimulateReport): readonly string[] =>
  unspent === undefined
    ? []
    : [`No schedule has used ${listed(unspent.map(unspentBudgetText), "or")}.`];

const coverageRows = (report: SimulateReport, options: SimulateTextOptions): readonly Row[] => {
  const { coverage, random, seconds } = report;
  const { steps, states, wrongs, rules, witnesses } = coverage;
  const [shortest, median] = [coverage.shortest, coverage.median].map(grouped);
  const longest = counted(coverage.longest, "step");
  const unfired = rules.filter(({ times }) => times === 0).map(({ rule }) => rule);
  const isLowerBound = states >= MAX_COUNTED_STATES || random.guided;
  const counts = nonEmptyTexts([
    counted(random.done, "schedule"),
    counted(steps, "step"),
    `${isLowerBound ? "at least " : ""}${counted(states, "state")}`,
    wrongs > 0 && `${grouped(wrongs)} ${wrongs === 1 ? "fault or lie" : "faults or lies"}`,
    secondsText(seconds),
  ]);
  const met = witnesses.map(({ property, runs }) => `${property} in ${counted(runs, "schedule")}`);

  return filledRows([
    ["ran", counts.join(", ")],
    ["length", `shortest ${shortest}, median ${median}, longest ${longest}`],
    ["ended", endsOf(report, options)],
    ["rules", firedText(rules.length, unfired)],
    ["met", met.join(", ")],
  ]);
};

/**
 * Describes how the random schedules ended. `atQuiescence` properties are checked only in those
 * that reached a quiescent state.
 */
const endsOf = (
  { coverage, random, verdict }: SimulateReport,
  { isBounded }: SimulateTextOptions,
): string => {
  const { ended, longest } = coverage;
  const quiescent = `${grouped(ended)} quiescent`;
  if (ended === random.done) return quiescent;
  if (random.guided) return `${quiescent}, the others cut short`;

  const others = [
    ...(isBounded ? ["at a bound of the scenario"] : []),
    ...(verdict === "violated" ? ["with the violation"] : []),
  ];
  const reachedStepLimit = longest >= random.steps || others.length === 0;
  const ends = [...(reachedStepLimit ? [`after ${counted(random.steps, "step")}`] : []), ...others];
  return `${quiescent}, the others ${ends.join(" or ")}`;
};
