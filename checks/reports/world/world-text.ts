/** Renders the report of a world for a terminal. */
import { match } from "ts-pattern";
import { counted, grouped } from "../../base/text.ts";
import { NO_UNCAUGHT_ERROR, type WorldReport } from "../../results/world-report.ts";
import { worldBoundsText } from "../check/bounds-text.ts";
import { assumingText } from "../check/caveats.ts";
import { secondsText } from "../render/numbers.ts";
import { paint, sanitize, type Style, wrapped } from "../render/terminal.ts";
import { worldTraceText } from "./world-trace-text.ts";

interface WorldTextOptions {
  /** Command lines that reproduce the result. */
  readonly again: readonly string[];
}

export const worldText = (report: WorldReport, { again }: WorldTextOptions): string => {
  const parts = [
    [`${paint("strong", sanitize(report.world))}, a simulated world`, ...rows(boundsRows(report))],
    verdictLines(report),
    rows(coverageRows(report)),
    worldTraceText(report),
    again.length === 0 ? [] : ["to see it again:", ...again.map((line) => `  ${sanitize(line)}`)],
  ];
  return `${paragraphs(parts)}\n`;
};

export const paragraphs = (parts: readonly (readonly string[])[]): string =>
  parts
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join("\n"))
    .join("\n\n");

type Row = readonly [label: string, text: string];

const rows = (some: readonly Row[]): readonly string[] =>
  some.map(([label, text]) => wrapped(label.padEnd(10), sanitize(text)));

/** The verdict, its bounds and the coverage as one table, for a test's failure message. */
export const circumstancesLines = (report: WorldReport): readonly string[] =>
  rows([["verdict", report.verdict], ...boundsRows(report), ...coverageRows(report)]);

const boundsRows = (report: WorldReport): readonly Row[] => [
  ["bounds", worldBoundsText(report).join("; ")],
  ["search", searchText(report)],
];

const searchText = ({ search }: WorldReport): string => {
  const { seed, runs, random, complete, singles, replayed } = search;
  if (replayed !== null) return `only the schedule "${replayed}"`;
  const others = runs - random - 1;
  const systematic =
    complete !== null && complete > 0
      ? `all schedules with up to ${counted(complete, "deviation")}`
      : `the calm run${others > 0 ? `, ${grouped(others)} of ${counted(singles, "schedule")} with 1 deviation` : ""}`;
  return `seed ${seed}; ${systematic}${random > 0 ? `; ${counted(random, "random run")}` : ""}`;
};

const coverageRows = ({ search, coverage, seconds, warnings }: WorldReport): readonly Row[] => {
  const { steps, simulatedSeconds, faults, witnesses, logs } = coverage;
  const unused = (logs?.rules ?? []).filter(({ times }) => times === 0).map(({ rule }) => rule);
  const counts = [counted(search.runs, "run"), counted(steps, "step")];
  const times = `${secondsText(simulatedSeconds)} of virtual time in ${secondsText(seconds)}`;
  const lists: readonly (readonly [string, readonly string[]])[] = [
    ["ran", [...counts, times]],
    ["faults", faults.map(({ fault, times }) => `${fault} ${counted(times, "time")}`)],
    ["met", witnesses.map(({ property, runs }) => `"${property}" in ${counted(runs, "run")}`)],
    ["logs", logs === undefined ? [] : [`${counted(logs.lines, "line")} explained`]],
    ["unused", unused],
    ...warnings.map((warning) => ["warning", [warning]] as const),
  ];
  return lists.flatMap(([label, items]) => (items.length === 0 ? [] : [[label, items.join(", ")]]));
};

const verdictLines = (report: WorldReport): readonly string[] => {
  const { verdict, property, search, vacuity } = report;
  const say = (style: Style, headline: string, ...sentences: readonly string[]) => [
    paint(style, wrapped("", sanitize(headline + assumingText(report)), 2)),
    ...sentences.map((sentence) => wrapped("  ", sanitize(sentence))),
  ];
  const isReplay = search.replayed !== null;
  return match(verdict)
    .with("violated", () =>
      say("bad", `violated: ${property}`, ...(isReplay ? [] : [foundText(report)])),
    )
    .with("holds-within-bounds", () =>
      say(
        "good",
        "holds within these bounds",
        `No schedule with up to ${counted(search.complete ?? 0, "deviation")} from the calm run ` +
          "violates a property, for this seed and these delays. Other schedules were at most sampled.",
        ...gapsOf(report),
      ),
    )
    .with("nothing-found", () =>
      say(
        "good",
        "nothing found",
        `${isReplay ? "This schedule violates no" : "No sampled schedule violates a"} property; ` +
          "other schedules were not checked.",
        ...(isReplay ? [] : gapsOf(report)),
      ),
    )
    .with("vacuous", () => say("doubtful", "vacuous", ...vacuity))
    .with("budget-exceeded", () =>
      say("doubtful", "budget exceeded", `Unknown, since ${worldStopText(report)}.`),
    )
    .with("invalid-model", () => say("bad", "cannot be simulated", worldProblemText(report)))
    .exhaustive();
};

const foundText = ({ search, schedule }: WorldReport): string => {
  const [before, after] = [schedule?.before ?? 0, schedule?.deviations.length ?? 0];
  const shrunk = after < before ? `; its ${counted(before, "deviation")} shrank to ${after}` : "";
  return `Run ${grouped(search.runs)} violates the property${shrunk}.`;
};

/** Says what a pass does not show, for want of properties. */
const gapsOf = ({ properties }: WorldReport): readonly string[] => {
  const declared = properties.filter(({ name }) => name !== NO_UNCAUGHT_ERROR);
  if (declared.length === 0)
    return ["The world has no property: only uncaught errors were sought."];
  return declared.some(({ kind }) => kind === "sometimes")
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

/** The problem in one line: its place, its message and its host. */
export const worldProblemText = ({ problem }: WorldReport): string => {
  if (problem === null) return "unknown reason";
  const { source, message, host } = problem;
  const isNamed = host === null || message.startsWith(`${host} `) || host === "the world";
  return `${source === null ? "" : `${source}: `}${message}${isNamed ? "" : ` (in the host ${host})`}`;
};
