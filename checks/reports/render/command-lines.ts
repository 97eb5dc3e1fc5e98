/** Builds the command lines and options that a report prints so that users can repeat a result. */
import { commandLine, optionWords } from "../../base/text.ts";
import { isRecord, picked } from "../../base/values.ts";
import type { CheckReport, Counterexample } from "../../results/report.ts";
import type { WorldOptions } from "../../results/world-report.ts";

/**
 * Returns the `strategos check` command for one check of `check --all`. The command selects the
 * injected bug if the check has a bug, and otherwise the scenario.
 */
export const checkCommand = (
  modelName: string,
  { scenario, bug, refused }: Pick<CheckReport, "scenario" | "bug" | "refused">,
): string =>
  commandLine(
    "check",
    modelName,
    ...(bug === null ? ["--scenario", scenario] : ["--bug", bug]),
    ...(refused?.some(({ kind }) => kind === "skipped-properties") ? ["--strict"] : []),
  );

/**
 * Returns a `strategos replay --path` command for each trace that has a path (the index of each
 * action that the trace takes).
 * @param choices the options that select the scenario, the bug and the parameters.
 */
export const replayCommands = (
  modelName: string,
  traces: readonly Pick<Counterexample, "path">[],
  choices: readonly string[],
): readonly string[] =>
  traces.flatMap(({ path }) =>
    path === null ? [] : [commandLine("replay", modelName, "--path", path, ...choices)],
  );

/** An argument of `--param`, split into name and value. */
export type Assignment = readonly [name: string, value: string];

/** Command-line options that set model parameters. `nodes` and `traitors` have dedicated flags. */
export interface ParameterFlags {
  readonly param?: readonly Assignment[];
  readonly nodes?: number;
  readonly traitors?: number;
}

/** Lists all parameter values that the flags set, including `--nodes` and `--traitors`. */
export const assignmentsOf = ({
  nodes,
  traitors,
  param = [],
}: ParameterFlags): readonly Assignment[] => [
  ...(nodes === undefined ? [] : [["nodes", String(nodes)] as const]),
  ...(traitors === undefined ? [] : [["traitors", String(traitors)] as const]),
  ...param,
];

/** Formats parameter assignments as `--param name=value` arguments. */
export const assignmentWords = (assignments: readonly Assignment[]): readonly string[] =>
  assignments.flatMap(([name, value]) => ["--param", `${name}=${value}`]);

/** The command-line options that select what to check in a model. */
export interface Choices extends ParameterFlags {
  readonly scenario?: string;
  readonly bug?: string;
  readonly mutant?: string;
  readonly property?: readonly string[];
  readonly fault?: readonly string[];
}

/**
 * Returns the command-line options that select scenario, bug, faults, properties and parameters.
 * @param more command-specific options, inserted before the properties.
 */
export const choiceWords = (flags: Choices, more: readonly string[] = []): readonly string[] => [
  ...optionWords(picked(flags, "scenario", "bug", "mutant", "fault")),
  ...more,
  ...optionWords({ property: flags.property }),
  ...assignmentWords(assignmentsOf(flags)),
];

/**
 * Writes recorded fault budgets as values of `--fault`, such as `crash.server=1`. Of a budget with
 * further settings, such as the sides of a partition, the flag gives only the amount.
 */
export const faultTextsOf = (faults: object = {}): readonly string[] =>
  Object.entries(faults).flatMap(([fault, budget]) => {
    const amount: unknown = Object(budget).times ?? budget;
    return isRecord(amount)
      ? Object.entries(amount).map(([name, times]) => `${fault}.${name}=${String(times)}`)
      : [`${fault}=${String(amount)}`];
  });

/**
 * The simulator options that control the search for a failing run. All other options affect what
 * happens within a run, so a replay needs them.
 */
const SEARCH_OPTIONS = new Set([
  "seed",
  "runs",
  "deviations",
  "failures",
  "replay",
  "timeout",
  "timeBudget",
  "signal",
  "onRuns",
  "onViolation",
]);

/** Converts the options of a simulator search into options that replay only the run `token`. */
export const replayOptions = (options: WorldOptions, token: string): WorldOptions => ({
  replay: token,
  ...Object.fromEntries(
    Object.entries(options).filter(
      ([name, value]) => !SEARCH_OPTIONS.has(name) && value !== undefined,
    ),
  ),
});
