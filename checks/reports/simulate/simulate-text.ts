/** Renders the report of `simulate` for a model: the result of many random runs (schedules). */
import { counted, nonEmptyTexts, grouped, sanitize } from "../../base/text.ts";
import { MAX_COUNTED_STATES, SEARCH_SIZE } from "../../results/constants.ts";
import type { SimulateReport } from "../../results/simulate-report.ts";
import { commandLinesOf } from "../check/next-command.ts";
import { passRemedyLines } from "../check/pass-remedies.ts";
import type { ReportContext } from "../check/report-context.ts";
import { sampleText } from "../check/schedules-text.ts";
import { scenarioHeadLines } from "../check/titles.ts";
import { firedText, secondsText } from "../render/numbers.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { rowLines } from "../render/summary-text.ts";
import { filledRows, type Row } from "../render/summary.ts";
import { paint, paragraphs } from "../render/terminal.ts";
import { traceText } from "../trace/counterexample-text.ts";

export interface SimulateTextOptions extends ReportContext {
  /** Whether the scenario has a state constraint (`within`) at which schedules can end. */
  readonly isBounded: boolean;
  /** Whether `check` too would only take a sample of the scenario. */
  readonly isSampled: boolean;
  /** The property that the scenario or bug is expected to violate, if any. */
  readonly expected: string | null;
}

export const simulateText = (report: SimulateReport, options: SimulateTextOptions): string => {
  const { counterexample, property, verdict } = report;
  const { verbose, inRounds } = options;
  const captions = {
    title: "counterexample",
    end: paint("bad", `violates ${sanitize(property ?? "")}`),
  };

  return `${paragraphs([
    scenarioHeadLines(report, options, verdict === "nothing-found", [
      ["sample", sampleText(report)],
    ]),
    ...(verbose
      ? [rowLines(coverageRows(report, options)), passRemedyLines(options.passRemedies)]
      : []),
    counterexample === null
      ? []
      : traceText(sanitizeReport(counterexample), captions, inRounds, {
          verbose,
          hasEnding: true,
          faultyStep: report.faultyStep,
        }),
    commandLinesOf(options),
  ])}\n`;
};

const coverageRows = (report: SimulateReport, options: SimulateTextOptions): readonly Row[] => {
  const { coverage, random, seconds } = report;
  const { steps, states, wrongs, rules, witnesses } = coverage;
  const [shortest, median] = [coverage.shortest, coverage.median].map(grouped);
  const longest = counted(coverage.longest, "step");
  const unfired = rules.filter(({ times }) => times === 0).map(({ rule }) => rule);
  // Independent searches do not know which states they share.
  const isLowerBound = states >= MAX_COUNTED_STATES || random.guided || random.done > SEARCH_SIZE;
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
  const limit = counted(random.steps, "step");
  if (random.guided)
    return longest < random.steps
      ? `${quiescent}, the others ended by the scheduler; none reached the limit of ${limit}`
      : `${quiescent}, the others ended by the scheduler or after ${limit}`;

  const others = [
    ...(isBounded ? ["at a bound of the scenario"] : []),
    ...(verdict === "violated" ? ["with the violation"] : []),
  ];
  const reachedStepLimit = longest >= random.steps || others.length === 0;
  const ends = [...(reachedStepLimit ? [`after ${limit}`] : []), ...others];
  return `${quiescent}, the others ${ends.join(" or ")}`;
};
