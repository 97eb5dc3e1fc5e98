/**
 * Renders the report of `simulate` for a world: real code on simulated hosts. The simulator starts
 * from the fault-free run, and tries deviations from it, such as a delay or a crash.
 */
import { counted, nonEmptyTexts, grouped } from "../../base/text.ts";
import { conclusionOf } from "../../results/conclusion.ts";
import {
  type ChoiceGroup,
  MAX_STALL,
  NO_UNCAUGHT_ERROR,
  QUICK_RESTART,
  SHORT_WRITE,
} from "../../results/constants.ts";
import { faultCountText } from "../../results/faults.ts";
import { OBSERVER } from "../../results/world-labels.ts";
import type { WorldReport } from "../../results/world-report.ts";
import { assumptionLines, worldCaveatsOf } from "../check/caveats.ts";
import { secondsText } from "../render/numbers.ts";
import { reproductionLines, summaryText } from "../render/summary-text.ts";
import {
  filledRows,
  type Row,
  type Summary,
  verdictSummary,
  type Wording,
} from "../render/summary.ts";
import { failureLines } from "./failures-text.ts";
import { markCountsText } from "./marks-text.ts";
import { raceRows, raceSentence } from "./race-text.ts";
import { worldBoundsText } from "./world-bounds-text.ts";
import { worldTraceText } from "./world-trace-text.ts";

/**
 * Renders a simulator report for a terminal, with its counterexample if it has one.
 * @param again the command lines that reproduce the result.
 * @param replayOf returns the command that replays a token.
 */
export const worldText = (
  report: WorldReport,
  again: readonly string[] = [],
  replayOf = (token: string) => token,
): string =>
  summaryText(worldSummary(report), {
    labelWidth: 10,
    details: worldCaveatsOf(report).lines,
    sections: [
      worldTraceText(report),
      closingAssumptions(report),
      reproductionLines(again),
      failureLines(report, replayOf),
    ],
  });

/** The assumptions of a violation follow its trace, so that they do not bury the finding. */
export const closingAssumptions = ({ verdict, assumptions }: WorldReport): readonly string[] =>
  verdict === "violated" && assumptions.length > 0 ? assumptionLines(assumptions) : [];

export const worldSummary = (report: WorldReport): Summary => ({
  title: report.world,
  subtitle: ", a simulated world",
  bounds: worldBoundsText(report),
  setting: filledRows([["search", searchText(report)], ...extentRows(report)]),
  ...verdictSummary(
    report.verdict,
    wordingOf(report),
    closingAssumptions(report).length > 0 ? "" : worldCaveatsOf(report).suffix,
  ),
  rows: [...raceRows(report), ...coverageRows(report)],
});

const searchText = ({ search, races }: WorldReport): string => {
  const { seed, runs, random, complete, singles, replayed } = search;
  if (replayed !== null) return `only the schedule "${replayed}"`;
  if (runs === 0) return `seed ${seed}; no run has ended`;

  const faultFree = races?.trials.filter((trial) => trial.runs > 0).length ?? 1;
  const others = runs - random - faultFree;
  const systematic =
    complete !== null && complete > 0
      ? `all schedules with up to ${counted(complete, "deviation")}`
      : `${faultFree > 1 ? `${faultFree} fault-free runs` : "the fault-free run"}${others > 0 ? `, ${grouped(others)} of ${counted(singles, "schedule")} with 1 deviation` : ""}`;
  return `seed ${seed}; ${systematic}${random > 0 ? `; ${counted(random, "random run")}` : ""}`;
};

/**
 * Says how far a pass reaches. A consensus test names its properties, since its user did not write
 * them, and details its choices and budgets only if it claims to have exhausted some.
 */
const extentRows = (report: WorldReport): readonly Row[] => {
  const { verdict, coverage, properties } = report;
  const extent: readonly Row[] = [["choices", choicesText(report)], ...budgetRows(report)];
  if (coverage.consensus === undefined || conclusionOf(verdict) !== "passed") return extent;

  const checked: Row = ["checked", properties.map(({ name }) => name).join("; ")];
  return verdict === "nothing-found" ? [checked] : [...extent, checked];
};

const CHOICES: Readonly<Record<ChoiceGroup, string>> = {
  delays: "delays",
  faults: "faults",
  orders: `event orders (a host stalls for at most ${MAX_STALL} ms; of many events, a delay meets a sample)`,
  cuts: `TCP cuts (only likely ones in writes above ${SHORT_WRITE} bytes)`,
};

/**
 * Says which kinds of nondeterminism (delays, faults, event orders, TCP segmentation) the simulator
 * explored exhaustively, and which it only sampled. Empty unless the simulation passed.
 */
const choicesText = ({ verdict, search: { choices = [], skipped = 0 } }: WorldReport): string => {
  if (conclusionOf(verdict) !== "passed") return "";

  const exhausted = choices.filter(({ depth }) => depth > 0);
  const sampled = choices
    .filter(({ depth }) => depth === 0)
    .map(
      ({ kind, tried, schedules }) => `${grouped(tried)} of ${grouped(schedules)} ${CHOICES[kind]}`,
    );
  const names = exhausted.map(({ kind }) => CHOICES[kind]).join(", ");
  return nonEmptyTexts([
    names !== "" && `exhausted up to ${counted(exhausted[0]!.depth, "deviation")}: ${names}`,
    sampled.length > 0 && `sampled: ${sampled.join(", ")}`,
    skipped > 0 && `skipped: ${counted(skipped, "delay")} with no effect on the order`,
  ]).join("; ");
};

/** For a pass, says how much of each fault budget was exhausted, and how much only sampled. */
const budgetRows = ({ verdict, bounds, search: { budgets = [] } }: WorldReport): readonly Row[] => {
  if (conclusionOf(verdict) !== "passed") return [];

  const extents = budgets.map(({ fault, hosts, exhausted, most }) => {
    const upTo = (count: number): string => `up to ${faultCountText(fault, count, hosts)}`;
    if (most === 0) return `${faultCountText(fault, 0, hosts)} in every run`;
    return nonEmptyTexts([
      exhausted > 0 && `exhausted ${upTo(exhausted)}`,
      most > exhausted && `sampled ${upTo(most)}`,
    ]).join(", ");
  });
  const skipsDowntimes =
    bounds.outages.length > 1 &&
    budgets.some(({ fault }) => fault === "crash" || fault === "powerLoss");
  return nonEmptyTexts([
    ...extents,
    skipsDowntimes && `a host restarts only after ${QUICK_RESTART} ms or the longest outage`,
  ]).map((text, at) => [at === 0 ? "budgets" : "", text]);
};

/** Whether the budgets together allow more faults in a run than the search has exhausted. */
const hasUnexhaustedBudgets = ({ search: { budgets = [], complete } }: WorldReport): boolean =>
  budgets.reduce((sum, { budget }) => sum + (budget ?? Infinity), 0) > (complete ?? 0);

const coverageRows = (report: WorldReport): readonly Row[] => {
  const { verdict, search, coverage, seconds, warnings } = report;
  const { steps, simulatedSeconds, faults, witnesses, logs } = coverage;
  const unused = (logs?.rules ?? []).filter(({ times }) => times === 0).map(({ rule }) => rule);
  const counts = [counted(search.runs, "run"), counted(steps, "step")];
  const times = `${secondsText(simulatedSeconds)} of virtual time in ${secondsText(seconds)}`;
  const isBrief = coverage.consensus !== undefined && verdict === "violated";
  const injected = isBrief ? [] : faults;
  const met = witnesses.map(({ property, runs }) => `"${property}" in ${counted(runs, "run")}`);
  return filledRows([
    ["ran", [...counts, times].join(", ")],
    ["faults", injected.map(({ fault, times }) => `${fault} ${counted(times, "time")}`).join(", ")],
    ["saw", verdict === "violated" ? "" : markCountsText(report)],
    ["met", met.join(", ")],
    ["logs", logs && `${counted(logs.lines, "line")} explained`],
    ["unused", isBrief ? "" : unused.join(", ")],
    ...warnings.map((warning): Row => ["warning", warning]),
  ]);
};

const wordingOf = (report: WorldReport): Wording => {
  const { property, search, vacuity } = report;
  const isReplay = search.replayed !== null;
  switch (report.verdict) {
    case "violated":
      return [
        `violated: ${property}`,
        ...nonEmptyTexts([raceSentence(report)]).map((text) => `${text}.`),
        ...(isReplay ? [] : [foundText(report)]),
        ...furtherSearchNotes(report),
      ];
    case "holds-within-bounds":
      return [
        "holds within these bounds",
        `No schedule with up to ${counted(search.complete ?? 0, "deviation")} from the fault-free run ` +
          "violates a property, for this seed and these delays. Other schedules were at most sampled.",
        ...nonEmptyTexts([
          hasUnexhaustedBudgets(report) &&
            `The budgets allow more faults, but the search is exhaustive only up to ${counted(search.complete ?? 0, "fault")}.`,
        ]),
        ...missingPropertyNotes(report),
      ];
    case "nothing-found":
      return [
        "nothing found",
        `${isReplay ? "This schedule violates no" : "No sampled schedule violates a"} property; ` +
          "other schedules were not checked.",
        ...(isReplay ? [] : missingPropertyNotes(report)),
      ];
    case "vacuous":
      return ["vacuous", ...vacuity];
    case "budget-exceeded":
      return ["budget exceeded", `Unknown, since ${worldStopText(report)}.`];
    case "invalid-model":
      return ["cannot be simulated", worldProblemText(report)];
  }
};

const foundText = ({ search, schedule, failures }: WorldReport): string => {
  const before = schedule?.before ?? 0;
  const after = schedule?.deviations.length ?? 0;
  const shrunk = after < before ? `; its ${counted(before, "deviation")} shrank to ${after}` : "";
  return `Run ${grouped(failures?.[0]?.firstRun ?? search.runs)} violates the property${shrunk}.`;
};

/** Says how a search for several failures has ended. */
export const furtherSearchNotes = (report: WorldReport): readonly string[] => {
  const { failures, search, stopped } = report;
  if (failures === undefined) return [];

  const found = `${counted(search.runs, "run")} had ${counted(failures.length, "distinct failure")}`;
  if (stopped !== null) return [`${found}; ${worldStopText(report)}.`];
  return [
    `${found}${failures.length === search.failures ? ", which is the limit of `failures`" : ""}.`,
  ];
};

/** Warns that a pass means little if the user declared no property, or no `sometimes` property. */
const missingPropertyNotes = ({ properties, coverage }: WorldReport): readonly string[] => {
  // A consensus test needs no witness, since it is vacuous without a commit or a leader.
  if (coverage.consensus !== undefined) return [];

  const declared = properties.filter(({ name }) => name !== NO_UNCAUGHT_ERROR);
  if (declared.length === 0)
    return ["The world has no property: only uncaught errors were sought."];
  return declared.some(({ kind }) => kind === "sometimes" || kind === "races")
    ? []
    : ["No sometimes property (witness) was checked: hosts that achieve nothing would also pass."];
};

export const worldStopText = ({ stopped, search }: WorldReport): string => {
  const run = `run ${grouped(search.runs)}`;
  if (stopped === "history")
    return `the history of ${run} is too hard to check: record fewer concurrent calls`;
  if (stopped === "logs")
    return `the logs of ${run} are too hard to check: log more, or raise maxStates or window`;
  return `${stopped === "time" ? "the timeout" : "an interrupt"} ended the search after ${counted(search.runs, "run")}`;
};

/** Formats in one line why the code cannot be simulated: source location, message and host. */
export const worldProblemText = ({ problem }: WorldReport): string => {
  if (problem === null) return "unknown reason";
  const { source, message, host } = problem;
  const isNamed = host === null || host === OBSERVER || message.startsWith(`${host} `);
  return `${source === null ? "" : `${source}: `}${message}${isNamed ? "" : ` (in the host ${host})`}`;
};
