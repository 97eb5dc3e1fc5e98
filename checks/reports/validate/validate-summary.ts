/**
 * Builds the text of the report of `validate`, for both the terminal and the HTML page. Logs are
 * "explained" if some run of the model produces them, and otherwise the report says which line was
 * rejected.
 */
import { counted, grouped, listed } from "../../base/text.ts";
import type { LimitOptions } from "../../results/check-options.ts";
import { conclusionOfReport } from "../../results/conclusion.ts";
import { logCaveatPhrases } from "../../results/log-caveats.ts";
import type { LogPlace, Reason, RuleUse, ValidateReport } from "../../results/validate-report.ts";
import { parametersText } from "../check/bounds-text.ts";
import { problemLine, stopText } from "../check/stop-text.ts";
import { bugText } from "../check/titles.ts";
import { secondsText } from "../render/numbers.ts";
import { sanitizeDeep } from "../render/sanitize-report.ts";
import { refusalText } from "../render/refusals.ts";
import { filledRows, type Row, type Summary } from "../render/summary.ts";
import { NO_BREAK_SPACE } from "../render/terminal.ts";
import { placesOf } from "../trace/phrases.ts";

/** The summary of a log validation, with the reasons why a line was rejected. Texts are escaped. */
export interface ValidateSummary extends Omit<Summary, "headline"> {
  /** The text of the log line that the model could not match; null if no line was rejected. */
  readonly logged: string | null;
  readonly reasons: readonly ReasonView[];
  readonly advice: readonly string[];
}

export interface ReasonView extends Pick<Reason, "text" | "guard"> {
  /**
   * The heading that names the model rule, such as `rule server.Vote, raft.ts:88 (ref. 3.4)`. Null
   * if the reason concerns no rule, or the same rule as the previous reason.
   */
  readonly rule: string | null;
}

/**
 * Summarises the validation of logs against a model.
 * @param limits the limits that the user set, so that the text can name a limit that was reached.
 */
export const validateSummary = (report: ValidateReport, limits: LimitOptions): ValidateSummary => {
  const { model, scenario, bug, parameters, bounds, rejection } = report;
  const { unlogged, maxUnlogged, window } = bounds;
  const steps = `at most ${counted(maxUnlogged, "unlogged step")} between two lines of a node`;
  return sanitizeDeep({
    title: `${model}, scenario ${scenario}${bugText(bug)}`,
    bounds: [
      ...parametersText(parameters),
      unlogged.length === 0 ? "no unlogged steps" : `${steps}: ${unlogged.join(", ")}`,
      `a window of ${counted(window, "line")}`,
    ],
    conclusion: conclusionOfReport(report),
    sentences: sentencesOf(report, limits),
    logged: rejection?.logged ?? null,
    reasons: (rejection?.reasons ?? []).map((reason, at, all) => ({
      text: reason.text,
      guard: reason.guard,
      rule: reason.rule === (all[at - 1]?.rule ?? null) ? null : ruleText(reason),
    })),
    advice: adviceOf(report),
    rows:
      report.problem === null
        ? [...logStatisticsRows(report), ...logReadingRows(report), ...checkedRows(report)]
        : [],
  });
};

const ruleText = (reason: Reason): string | null =>
  reason.rule && [`rule ${reason.rule}`, ...placesOf([reason])].join(", ");

export const logPlaceText = ({ node, file, line }: LogPlace): string =>
  `${node} at ${file}:${line}`;

const sentencesOf = (report: ValidateReport, limits: LimitOptions): readonly string[] => {
  const { lines, rejection, problem, stopped } = report;
  const problems = problem === null ? [] : [problemLine(problem)];
  switch (report.verdict) {
    case "explained":
      return [
        "A run of the model does what the logs say. Other executions may differ.",
        ...(report.refused ?? []).map((refusal) => `But ${refusalText(refusal)}.`),
      ];
    case "not-explained":
      return [];
    case "violated":
      return ["The model allows these steps, so it violates the invariant too."];
    case "vacuous":
      return lines.read === 0
        ? ["The logs have no line of a node, so nothing was checked."]
        : ["No line made a rule of the model fire, so nothing was checked."];
    case "budget-exceeded": {
      const best =
        rejection &&
        `The best run ended before the line of ${logPlaceText(rejection)}. ` +
          `${stopped === "interrupt" ? "A later line" : "Another run"} may explain it.`;
      const stop = `${stopSentence(report, limits)} The logs are neither explained nor rejected.`;
      return [stop, ...problems, ...(best === null ? [] : [best])];
    }
    case "invalid-model":
      return problems;
  }
};

const stopSentence = (report: ValidateReport, limits: LimitOptions): string => {
  if (report.stopped === "depth")
    return `No run was found, but untried choices had left --window ${report.bounds.window}.`;
  // `validate` limits rule calls, not states. Its option `--max-rule-calls` is stored as
  // `maxStates`, so "states" means that limit.
  if (report.stopped !== "states") return `Stopped by ${stopText(report, limits)}.`;
  const value = limits.maxStates === undefined ? "" : ` ${limits.maxStates}`;
  return `Stopped by --max-rule-calls${value}: that many rule calls explained no further line.`;
};

const adviceOf = (report: ValidateReport): readonly string[] => {
  const { verdict, stopped, lines, rules } = report;
  if (verdict === "vacuous") {
    if (lines.read === 0)
      return [
        'Each line needs the field "on", or a --mapping whose node(line) gives its node, or "*" for any.',
      ];
    return rules.some(({ ignored }) => ignored > 0)
      ? ["The model ignored every message that was received. Log the timers and requests too."]
      : ['Name the message, timer or request of each line in its field "on", or in the mapping.'];
  }

  const option = stopped === null || report.problem !== null ? undefined : LIMIT_OPTIONS[stopped];
  const narrower =
    stopped === "states" || stopped === "depth"
      ? ", or log more fields and allow fewer unlogged steps, which leaves less to search"
      : "";
  return [
    ...(option === undefined ? [] : [`Run it again with a higher ${option}${narrower}.`]),
    ...unloggedAdvice(report),
  ];
};

const LIMIT_OPTIONS: Readonly<Record<string, string>> = {
  states: "--max-rule-calls",
  depth: "--window",
  time: "--timeout",
  memory: "--max-memory",
};

const unloggedAdvice = ({ rejection, rules, bounds }: ValidateReport): readonly string[] => {
  const missing = rules.filter(({ name }) => rejection?.unlogged.includes(name));
  if (missing.length === 0) return [];

  const start = `One unlogged step of ${listed(missing.map(ruleNamer(rules)), "or")} would explain the line`;
  const unused = missing.find(({ logged }) => logged === 0);
  // Do not suggest `--unlogged` for a rule that other lines do log. The program has probably
  // skipped the step, and the option would hide that bug.
  if (unused === undefined) return [`${start}, but other lines log such steps.`];
  const option = `--unlogged ${[...bounds.unlogged, ruleNamer(rules)(unused)].join(",")}`;
  return [`${start}. If the program takes it without logging it, give ${option}`];
};

/** Returns a function that names a rule, without the `role.` prefix if there is only one role. */
const ruleNamer = (rules: readonly RuleUse[]) => {
  const roles = new Set(rules.map(({ name }) => name.split(".")[0]));
  return ({ name }: RuleUse): string => (roles.size > 1 ? name : name.slice(name.indexOf(".") + 1));
};

/** The rows that a terminal shows only with `--verbose`. */
export const logStatisticsRows = (report: ValidateReport): readonly Row[] => {
  const { lines, nodes, seconds, verdict, rules } = report;
  const linesByNode = nodes.map(({ node, lines }) => `${node} ${grouped(lines)}`).join(", ");
  const counts = [
    `${grouped(lines.read)} read${linesByNode === "" ? "" : ` (${linesByNode})`}`,
    `${grouped(lines.explained)} explained`,
    secondsText(seconds),
  ];

  const used = rules.filter(({ logged }) => logged > 0).length;
  return filledRows([
    ["lines", counts.join(", ")],
    ["exercised", usesText(report, "logged", `${used} of ${counted(rules.length, "rule")}: `)],
    ["unchecked", verdict === "explained" && uncheckedPropertiesText(report)],
  ]);
};

/** The rows on how the logs were read: what was renamed, skipped, inferred or never seen. */
export const logReadingRows = (report: ValidateReport): readonly Row[] => {
  const { nodes, lines, rules } = report;
  const names = nodes.flatMap(({ node, name }) => (name === node ? [] : `${node} is ${name}`));
  const neverLogged = rules.filter(({ logged }) => logged === 0).map(ruleNamer(rules));
  return filledRows([
    ["names", names.length > 0 && `in the log, ${names.join(", ")}`],
    ["skipped", lines.skipped > 0 && `${counted(lines.skipped, "line")} of other loggers`],
    ["undone", lines.undone > 0 && `${counted(lines.undone, "line")}, by restarts`],
    ["unused", isComplete(report) && neverLogged.join(", ")],
    ["unlogged", usesText(report, "unlogged")],
    ["ignored", usesText(report, "ignored", "messages whose rule was not enabled: ")],
  ]);
};

/** The rows of the HTML page on what was checked. A text report has these facts in its ending. */
const checkedRows = (report: ValidateReport): readonly Row[] => {
  const isPass = report.verdict === "explained";
  const { fields, invariants } = checkedInLogs(report);
  const held =
    invariants.length === 0
      ? "no invariant was checked"
      : `after every step: ${listed(invariants)}`;
  return filledRows([
    ["compared", isPass && (fields.join(", ") || "no field of the state")],
    ["holds", isPass && held],
    ["allowed", logCaveatPhrases(report, "allowed").join("; ")],
    ["not covered", logCaveatPhrases(report, "notCovered").join("; ")],
    ["assumed", logCaveatPhrases(report, "assumed").join("; ")],
    ["warning", report.warnings.join("; ")],
  ]);
};

/** Names the fields of the state that were compared, and the invariants that hold. */
export const checkedInLogs = ({ nodes, properties }: ValidateReport) => ({
  fields: [...new Set(nodes.flatMap(({ compared }) => compared))],
  invariants: properties.filter(({ status }) => status === "holds").map(({ name }) => name),
});

const isComplete = ({ verdict }: ValidateReport): boolean =>
  verdict === "explained" || verdict === "vacuous";

/** Says how often each rule was used in one way; empty if none was, or the check ended early. */
const usesText = (
  report: ValidateReport,
  use: "logged" | "unlogged" | "ignored",
  start = "",
): string => {
  const nameOf = ruleNamer(report.rules);
  const texts = report.rules
    .filter((rule) => rule[use] > 0)
    .map((rule) => `${nameOf(rule)}${NO_BREAK_SPACE}${grouped(rule[use])}`);
  return isComplete(report) && texts.length > 0 ? start + texts.join(", ") : "";
};

const uncheckedPropertiesText = ({ properties }: ValidateReport): string =>
  properties
    .filter(({ status }) => status !== "holds")
    .map(({ name, kind, needsCommonClock, readsTimely }) => {
      if (needsCommonClock) return `${name}${NO_BREAK_SPACE}(needs a common clock)`;
      if (readsTimely) return `${name}${NO_BREAK_SPACE}(reads timely)`;
      // Say why the property was not checked. Logs do not show whether an inbox was empty, so an
      // invariant or refinement that reads `inboxEmpty` is skipped. So is a refinement whose
      // abstract state never changed (it only stutters). For any other property, its kind is the
      // reason.
      const isInvariant = kind === "always" || kind === "alwaysStep";
      const other = kind === "refines" ? "only stutters, or reads inboxEmpty" : kind;
      return `${name}${NO_BREAK_SPACE}(${isInvariant ? "reads inboxEmpty" : other})`;
    })
    .join(", ");
