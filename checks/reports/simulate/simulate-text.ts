/** Renders the report of `simulate` for a terminal. */
import { match } from "ts-pattern";
import { counted, grouped } from "../../base/text.ts";
import { isNamed } from "../../model/instance/for-each.ts";
import type { LimitOptions } from "../../results/report.ts";
import {
  MAX_STATES,
  NOT_CHECKED_REASONS,
  type NotChecked,
  type SimulateReport,
} from "../../results/simulate-report.ts";
import { parametersText } from "../check/bounds-text.ts";
import { assumingText } from "../check/caveats.ts";
import { stopText } from "../check/stop-text.ts";
import { secondsText } from "../render/numbers.ts";
import { paint, sanitize, sanitizeDeep, sanitizeReport, wrapped } from "../render/terminal.ts";
import { traceText } from "../trace/counterexample-text.ts";

/** Rendering options, and context that the simulation report does not contain. */
interface SimulateTextOptions {
  readonly inRounds: boolean;
  /** Whether the scenario has a state constraint (`within`) at which schedules can end. */
  readonly isBounded: boolean;
  /** Whether parameters of the scenario were overridden. */
  readonly hasOtherParameters: boolean;
  /** Network, faults and limits of the scenario. */
  readonly bounds: readonly string[];
  /** The memory limit, if one was given. */
  readonly limits: Pick<LimitOptions, "maxMemory">;
  /** The property that the scenario or bug is expected to violate, if any. */
  readonly expected: string | null;
  /** Command lines that reproduce the result. */
  readonly again: readonly string[];
}

const GUIDED_HINT = "  These schedules were not guided: --guided finds deeper bugs.";

export const simulateText = (report: SimulateReport, options: SimulateTextOptions): string => {
  const { counterexample, property } = report;
  const end = paint("bad", `violates ${sanitize(property ?? "")}`);
  const trace =
    counterexample === null
      ? []
      : traceText(sanitizeReport(counterexample), { title: "found", end }, options.inRounds);
  const mayGuide = report.verdict === "nothing-found" && !report.random.guided;
  const parts = [
    headOf(report, options),
    [...verdictOf(report, options), ...gapsOf(report), ...(mayGuide ? [GUIDED_HINT] : [])],
    coverageOf(report, options),
    trace,
    [
      ...expectationOf(report, options),
      "to see it again:",
      ...options.again.map((line) => `  ${sanitize(line)}`),
    ],
  ];
  const filled = parts.filter((lines) => lines.length > 0).map((lines) => lines.join("\n"));
  return `${filled.join("\n\n")}\n`;
};

/** Compares the violation found with the expected one. Returns no lines if there is neither. */
const expectationOf = (
  { property, scenario, bug }: SimulateReport,
  { expected }: SimulateTextOptions,
): readonly string[] => {
  if (expected === null && property === null) return [];
  const subject = bug === null ? `scenario ${scenario}` : `the bug ${bug}`;
  if (isNamed(property, expected)) return [paint("good", sanitize(`as expected of ${subject}`))];
  const reason = `property: expected ${expected ?? "none"}, actual ${property ?? "none"}`;
  return [paint("bad", "not as expected"), wrapped("  ", sanitize(reason))];
};

const headOf = (
  { model, scenario, bug, parameters, random }: SimulateReport,
  { bounds, hasOtherParameters }: SimulateTextOptions,
): readonly string[] => {
  const given = parametersText(parameters);
  const other = hasOtherParameters ? " with other parameters" : "";
  const variant = `${other}${bug === null ? "" : `, with the bug ${bug}`}`;
  const { seed, runs, steps, guided } = random;
  return [
    `${paint("strong", sanitize(model))}, scenario ${sanitize(scenario + variant)}`,
    wrapped("bounds  ", sanitize([...given, ...bounds].join("; "))),
    wrapped(
      "budget  ",
      `${counted(runs, guided ? "guided schedule" : "schedule")} of at most ${grouped(steps)} steps, seed ${seed}`,
    ),
  ];
};

const NOT_EXHAUSTIVE =
  "A simulation can show that there are violations, and never that there are none.";

const verdictOf = (
  report: SimulateReport,
  { expected, limits }: SimulateTextOptions,
): readonly string[] => {
  const { verdict, property, random, stopped } = report;
  const headline = (text: string): string => wrapped("", sanitize(text + assumingText(report)), 2);
  const isComplete = gapsOf(report).length === 0;
  const checked = isComplete ? "anything" : "a checked property";
  const found = `Schedule ${grouped(random.done)} violates the property; the shrunk trace follows.`;
  return match(verdict)
    .with("violated", () => [
      paint("bad", headline(`violated: ${property ?? ""}`)),
      wrapped("  ", found),
    ])
    .with("nothing-found", () => [
      paint(expected === null && isComplete ? "good" : "doubtful", headline("nothing found")),
      wrapped("  ", `No sampled schedule violates ${checked}; other schedules were not checked.`),
      wrapped("  ", NOT_EXHAUSTIVE),
    ])
    .with("budget-exceeded", () => [
      paint("doubtful", "budget exceeded"),
      wrapped(
        "  ",
        `Stopped by ${stopText({ stopped, memoryLimit: null }, limits)} after ` +
          `${counted(random.done, "schedule")}; nothing was found in them.`,
      ),
      wrapped("  ", NOT_EXHAUSTIVE),
    ])
    .with("invalid-model", () => [paint("bad", "invalid model")])
    .exhaustive();
};

const WHY_NOT_CHECKED: Readonly<Record<NotChecked["reason"], string>> = {
  "not-quiescent": "no schedule became quiescent, except at a limit or bound of the scenario",
  "other-expected": "another property is expected to be violated (--property selects one)",
  rounds: "this is not supported in synchronous rounds",
  "open-search": "a search for the goal met a limit, a bound or too many states",
  stutters: "no step changed the state of the specification",
};

/** Names the properties that were checked only in part, or not at all. */
const gapsOf = (report: SimulateReport): readonly string[] => {
  const { partlyChecked, notChecked, property, random } = report;
  const line = (what: string, some: readonly { readonly name: string }[]): readonly string[] =>
    some.length === 0
      ? []
      : [wrapped("  ", sanitize(`${what}: ${some.map(({ name }) => name).join(", ")}.`))];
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
        notChecked.filter((one) => one.reason === reason),
      ),
    ),
  ];
};

const coverageOf = (report: SimulateReport, options: SimulateTextOptions): readonly string[] => {
  const { coverage, random, seconds } = report;
  const { steps, states, wrongs, rules, witnesses } = sanitizeDeep(coverage);
  const [shortest, median] = [coverage.shortest, coverage.median].map(grouped);
  const silent = rules.filter(({ times }) => times === 0).map(({ rule }) => rule);
  const never = silent.length === 0 ? "" : `; never fired: ${silent.join(", ")}`;
  const known =
    states >= MAX_STATES || random.guided
      ? `at least ${counted(states, "state")}`
      : counted(states, "state");
  const counts = [
    counted(random.done, "schedule"),
    counted(steps, "step"),
    known,
    ...(wrongs > 0
      ? [`${grouped(wrongs)} ${wrongs === 1 ? "fault or lie" : "faults or lies"}`]
      : []),
    secondsText(seconds),
  ];
  const met = witnesses.map(({ property, runs }) => `${property} in ${counted(runs, "schedule")}`);
  return [
    wrapped("ran     ", counts.join(", ")),
    wrapped(
      "length  ",
      `shortest ${shortest}, median ${median}, longest ${counted(coverage.longest, "step")}`,
    ),
    wrapped("ended   ", endsOf(report, options)),
    wrapped("rules   ", `${rules.length - silent.length} of ${rules.length} fired${never}`),
    ...(met.length === 0 ? [] : [wrapped("met     ", met.join(", "))]),
  ];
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
  const hasAll = longest >= random.steps || others.length === 0;
  const ends = [...(hasAll ? [`after ${counted(random.steps, "step")}`] : []), ...others];
  return `${quiescent}, the others ${ends.join(" or ")}`;
};
