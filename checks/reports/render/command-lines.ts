/** Builds command lines that repeat a check. */
import { commandLine, optionWords } from "../../base/text.ts";
import type { Counterexample } from "../../results/report.ts";
import type { WorldOptions } from "../../results/world-report.ts";

/** Returns the command that runs one check of a suite: a model's bug, or else its scenario. */
export const checkCommand = (
  name: string,
  { scenario, bug }: { readonly scenario: string; readonly bug: string | null },
): string =>
  commandLine("check", name, ...(bug === null ? ["--scenario", scenario] : ["--bug", bug]));

/** Returns the command that replays each trace by its path. Traces without a path have none. */
export const pathLines = (
  name: string,
  traces: readonly Pick<Counterexample, "path">[],
  choices: readonly string[],
): readonly string[] =>
  traces.flatMap(({ path }) =>
    path === null ? [] : [commandLine("replay", name, "--path", path, ...choices)],
  );

/** An argument of `--param`, split into name and value. */
export type Assignment = readonly [name: string, value: string];

/** Command-line options that set model parameters. `nodes` and `traitors` have dedicated flags. */
export interface ParameterFlags {
  readonly param?: readonly Assignment[];
  readonly nodes?: number;
  readonly traitors?: number;
}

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

export interface Choices extends ParameterFlags {
  readonly scenario?: string;
  readonly bug?: string;
  readonly property?: readonly string[];
}

/**
 * Returns the command-line options that select scenario, bug, properties and parameters.
 * @param more command-specific options, inserted before the properties.
 */
export const choiceWords = (flags: Choices, more: readonly string[] = []): readonly string[] => [
  ...optionWords({ scenario: flags.scenario, bug: flags.bug }),
  ...more,
  ...optionWords({ property: flags.property }),
  ...assignmentWords(assignmentsOf(flags)),
];

// The options that repeat one run of a world.

/** The options that only a search has. All others determine the run, so a replay keeps them. */
const OF_SEARCH = new Set(["seed", "runs", "deviations", "replay", "timeout", "signal", "onRuns"]);

export const replayOptions = (options: WorldOptions, token: string): WorldOptions => ({
  replay: token,
  ...Object.fromEntries(
    Object.entries(options).filter(([name, value]) => !OF_SEARCH.has(name) && value !== undefined),
  ),
});
