/** Options that several commands share. */
import type { Command } from "commander";
import type { CheckFlags } from "../actions/check.ts";
import { asTyped, assignment, once, seconds, size, whole } from "./values.ts";

export const wholeOnce = (option: string, least: number) => once(option, whole(option, least));

export const maxMemory = [
  "--max-memory <MiB>",
  "stop when the process uses this much memory (default: three quarters of free memory)",
  wholeOnce("--max-memory", 1),
] as const;

export const jobs = (before: string) =>
  [
    "--jobs <N>",
    `${before}run N checks in parallel (default: the number of cores)`,
    wholeOnce("--jobs", 1),
  ] as const;

export const workers = [
  "--workers <N>",
  "use N threads in a search (default: its share of the cores, at most 16, once it has lasted a second)",
  once("--workers", whole("--workers", 1, 256)),
] as const;

export const assigned = (text: string, before: CheckFlags["param"]): CheckFlags["param"] => [
  ...(before ?? []),
  assignment(text),
];

export const paramOption = [
  "--param <NAME=VALUE>",
  "override a parameter of the scenario; may be repeated",
  assigned,
] as const;

/** Adds the options that set model parameters, for commands that check a single configuration. */
export const addParameters = (command: Command): Command =>
  command
    .option(...paramOption)
    .option("--nodes <N>", "set the model's node-count parameter", once("--nodes", size("--nodes")))
    .option(
      "--traitors <T>",
      "short for --param traitors=T",
      once("--traitors", size("--traitors")),
    );

export const scenarioOption = [
  "--scenario <S>",
  "the scenario to use (default: the bug's, or else the model's first)",
  once("--scenario", asTyped),
] as const;

/** Adds the search-limit options, for commands that explore states. */
export const addLimits = (command: Command): Command =>
  command
    .option("--max-states <K>", "stop after K distinct states", wholeOnce("--max-states", 1))
    .option(
      "--max-depth <D>",
      "stop after D levels of breadth-first search",
      wholeOnce("--max-depth", 1),
    )
    .option(...maxMemory)
    .option("--timeout <SECONDS>", "stop after this time", once("--timeout", seconds("--timeout")));

export const exampleText = (example: string, more = ""): string =>
  `\nExample:\n  $ ${example}\n${more}`;

export const modelHelp =
  "the name of a catalogue model, or the path of a module that exports a model";

/** Adds `--out` and `--force`, for commands that write `NAME.json` and `NAME.html`. */
export const addPage = (command: Command, name: string): Command =>
  command
    .option(
      "--out <DIR>",
      `write the result to DIR: ${name}.json, and ${name}.html for a browser`,
      once("--out", asTyped),
    )
    .option("--force", "let --out replace files");

/** Adds `--out` and `--force`, for commands that can find a violation. */
export const addTrace = (command: Command): Command =>
  command.option(...traceOption).option("--force", "let --out replace files");

export const traceOption = [
  "--out <DIR>",
  "write the trace to DIR: trace.html and .json, .itf.json, .mmd, .shiviz.log, .test.ts",
  once("--out", asTyped),
] as const;
