/**
 * Builds the text of the report of `validate`, for both the terminal and the HTML page. Logs are
 * "explained" if some run of the model produces them, and otherwise the report says which line was
 * rejected.
 */
import { counted, grouped, listed } from "../../base/text.ts";
import type { LimitOptions } from "../../results/check-options.ts";
import type { LogPlace, Reason, RuleUse, ValidateReport } from "../../results/validate-report.ts";
import { parametersText } from "../check/bounds-text.ts";
import { problemLine, stopText } from "../check/stop-text.ts";
import { bugText } from "../check/titles.ts";
import { secondsText } from "../render/numbers.ts";
import { sanitizeDeep } from "../render/sanitize-report.ts";
import {
  filledRows,
  type Row,
  type Summary,
  verdictSummary,
  type Wording,
} from "../render/summary.ts";
import { NO_BREAK_SPACE } from "../render/terminal.ts";
import { placesOf } from "../trace/phrases.ts";

/** The summary of a log validation, with the reasons why a line was rejected. Texts are escaped. */
export interface ValidateSummary extends Summary {
  /** The text of the log line that the model could not match; null if no line was rejected. */
  readonly logged: string | null;
  readonly reasons: readonly ReasonView[];
  readonly advice: readonly string[];
}

export interface ReasonView extends Pick<Reason, "text" | "guard"> {
  /**
   * The heading that names the model rule, such as `rule server.Vote, raft.ts:88 (cites 3.4)`. Null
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
    ...verdictSummary(report.verdict, wordingOf(report, limits)),
    logged: rejection?.logged ?? null,
    reasons: (rejection?.reasons ?? []).map((reason, at, all) => ({
      text: reason.text,
      guard: reason.guard,
      rule: reason.rule === (all[at - 1]?.rule ?? null) ? null : ruleText(reason),
    })),
    advice: adviceOf(report),
    rows: report.problem === null ? rowsOf(report) : [],
  });
};

const ruleText = (reason: Reason): string | null =>
  reason.rule && [`rule ${reason.rule}`, ...placesOf([reason])].join(", ");

const placeText = ({ node, file, line }: LogPlace): string => `${node} at ${file}:${line}`;

const wordingOf = (report: ValidateReport, limits: LimitOptions): Wording => {
  const { lines, rejection, violation, problem, stopped } = report;
  const problems = problem === null ? [] : [problemLine(problem)];
  switch (report.verdict) {
    case "explained":
      return [
        `explained: ${grouped(lines.explained)} of ${counted(lines.read, "line")}`,
        "A run of the model does what the logs say. Other executions may differ.",
      ];
    case "not-explained":
      return [`not explained${rejection === null ? "" : `: ${placeText(rejection)}`}`];
    case "violated": {
      const { property, at } = violation!;
      const where = at === null ? "in a step that has no line" : `by ${placeText(at)}`;
      return [
        `violated: ${property}, ${where}`,
        "The model allows these steps, so it violates the invariant too.",
      ];
    }
    case "vacuous":
      return lines.read === 0
        ? ["vacuous", "The logs have no line of a node, so nothing was checked."]
        : ["vacuous", "No line made a rule of the model fire, so nothing was checked."];
    case "budget-exceeded": {
      const best =
        rejection &&
        `The best run ended before the line of ${placeText(rejection)}. ` +
          `${stopped === "interrupt" ? "A later line" : "Another run"} may explain it.`;
      const stop = `${stopSentence(report, limits)} The logs are neither explained nor rejected.`;
      return ["budget exceeded", stop, ...problems, ...(best === null ? [] : [best])];
    }
    case "invalid-model":
      return ["invalid model", ...problems];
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
    ...(option === undefined ? [] : [`Raise ${option}${narrower}.`]),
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

const rowsOf = (report: ValidateReport): readonly Row[] => {
  const { lines, nodes, seconds, verdict, assumptions } = report;
  const linesByNode = nodes.map(({ node, lines }) => `${node} ${grouped(lines)}`).join(", ");
  const counts = [
    `${grouped(lines.read)} read${linesByNode === "" ? "" : ` (${linesByNode})`}`,
    `${grouped(lines.explained)} explained`,
    ...(lines.undone > 0 ? [`${grouped(lines.undone)} of them undone by restarts`] : []),
    ...(lines.skipped > 0 ? [`${grouped(lines.skipped)} of other loggers skipped`] : []),
    secondsText(seconds),
  ];

  const isComplete = verdict === "explained" || verdict === "vacuous";
  const names = nodes.flatMap(({ node, name }) => (name === node ? [] : `${node} is ${name}`));
  const compared = [...new Set(nodes.flatMap((node) => node.compared))].join(", ");
  const rows = filledRows([
    ["lines", counts.join(", ")],
    ["names", names.length > 0 && `in the log, ${names.join(", ")}`],
    ["compared", verdict === "explained" && (compared || "no field of the state")],
    ...(isComplete ? ruleRows(report) : []),
    ...(verdict === "explained" ? propertyRows(report) : []),
  ]);
  return [...rows, ["assumes", assumptions.join("; ")]];
};

/** Returns the rows on how often the logs used each rule. The caller drops rows without text. */
const ruleRows = ({ rules }: ValidateReport): readonly Row[] => {
  const nameOf = ruleNamer(rules);
  const uses = (count: "logged" | "unlogged" | "ignored", start = ""): string => {
    const used = rules.filter((rule) => rule[count] > 0);
    const texts = used.map((rule) => `${nameOf(rule)}${NO_BREAK_SPACE}${grouped(rule[count])}`);
    return used.length === 0 ? "" : start + texts.join(", ");
  };
  const neverLogged = rules.filter(({ logged }) => logged === 0);
  const exercised = `${rules.length - neverLogged.length} of ${counted(rules.length, "rule")}: `;
  return [
    ["exercised", uses("logged", exercised)],
    ["never", neverLogged.map(nameOf).join(", ")],
    ["unlogged", uses("unlogged")],
    ["ignored", uses("ignored", "messages whose rule was not enabled: ")],
  ];
};

const propertyRows = ({ properties }: ValidateReport): readonly Row[] => {
  const held = properties.filter(({ status }) => status === "holds").map(({ name }) => name);
  const others = properties
    .filter(({ status }) => status !== "holds")
    .map(({ name, kind, needsCommonClock }) => {
      if (needsCommonClock) return `${name}${NO_BREAK_SPACE}(needs a common clock)`;
      // Say why the property was not checked. Logs do not show whether an inbox was empty, so an
      // invariant or refinement that reads `inboxEmpty` is skipped. So is a refinement whose
      // abstract state never changed (it only stutters). For any other property, its kind is the
      // reason.
      const isInvariant = kind === "always" || kind === "alwaysStep";
      const other = kind === "refines" ? "only stutters, or reads inboxEmpty" : kind;
      return `${name}${NO_BREAK_SPACE}(${isInvariant ? "reads inboxEmpty" : other})`;
    });
  return [
    ["holds", held.length === 0 ? "no invariant was checked" : `after every step: ${listed(held)}`],
    ["unchecked", others.join(", ")],
  ];
};
