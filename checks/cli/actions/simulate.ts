/** `strategos simulate MODEL`: runs random schedules of models that are too large to explore. */
import type { Model } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import { commandLine, counted } from "../../base/text.ts";
import { discardingOnError } from "../../io/files/destination.ts";
import type { Loaded } from "../../io/loaders/load-model.ts";
import { onInterrupt } from "../../io/process/interrupt.ts";
import { isNamed } from "../../model/instance/for-each.ts";
import { isWitnessIn } from "../../model/properties/witnesses.ts";
import { boundsOf } from "../../reports/check/bounds-text.ts";
import { problemLine } from "../../reports/check/stop-text.ts";
import {
  choiceWords,
  pathLines,
  assignmentsOf,
  type ParameterFlags,
} from "../../reports/render/command-lines.ts";
import { progressLine } from "../../reports/render/progress.ts";
import { jsonText } from "../../reports/render/terminal.ts";
import { simulateText } from "../../reports/simulate/simulate-text.ts";
import type { Counterexample } from "../../results/report.ts";
import type { SimulateOptions, SimulateReport } from "../../results/simulate-report.ts";
import type { ExitStatus } from "../exit-status.ts";
import { parametersOf } from "../options/parameters.ts";
import type { QueueFlags } from "../options/queue-option.ts";
import { randomGiven } from "../options/random-flags.ts";
import { checkErrorText } from "../output/check-errors.ts";
import { assertForceHasOut, type OutFlags } from "../output/page-files.ts";
import { checkFolder, documentOf, writeCheck } from "../output/trace-files.ts";

/** The flags of `simulate`, as parsed by `commander`. */
export interface SimulateFlags extends ParameterFlags, OutFlags, QueueFlags {
  readonly scenario?: string;
  readonly bug?: string;
  readonly property?: readonly string[];
  readonly guided?: true;
  readonly runs?: number;
  readonly seed?: number;
  readonly steps?: number;
  readonly timeout?: number;
  readonly maxMemory?: number;
  readonly jobs?: number;
  readonly json?: true;
}

export const runSimulate = async (
  name: string,
  loaded: Loaded,
  flags: SimulateFlags,
): Promise<ExitStatus> => {
  assertForceHasOut(flags);
  const { out, force } = flags;
  const destination = out === undefined ? null : checkFolder(out, !!force);
  const report = await discardingOnError(destination, () => searched(loaded, flags));
  const found = commandLine("simulate", name, ...choicesOf(flags, report));
  const again = (trace: Counterexample): readonly string[] =>
    pathLines(name, [trace], choiceWords(flags));
  const published = { document: report, schema: "simulate" };
  const saved =
    destination === null
      ? null
      : writeCheck(destination, report, loaded, { found, again }, published);
  if (flags.json) process.stdout.write(jsonText(documentOf(report, loaded, "")));
  if (report.problem !== null) {
    process.stderr.write(checkErrorText(report, problemLine(report.problem)));
    return report.verdict === "invalid-model" ? 2 : 3;
  }
  const { model } = loaded;
  const { counterexample } = report;
  const hasOtherParameters = assignmentsOf(flags).length > 0;
  const expected = expectedOf(model, report, flags);
  const textOptions = {
    inRounds: model.vocabulary.synchronous === true,
    isBounded: isBounded(model, report),
    hasOtherParameters,
    bounds: boundsOf(model, { ...report, fallbacks: [{ reduction: "symmetric", property: null }] }),
    limits: flags.maxMemory === undefined ? {} : { maxMemory: flags.maxMemory },
    expected,
    again: [
      found,
      ...(counterexample === null ? [] : again(counterexample)),
      ...(saved === null || saved.file === null ? [] : [commandLine("replay", saved.file)]),
    ],
  };
  if (!flags.json) process.stdout.write(simulateText(report, textOptions) + (saved?.text ?? ""));
  return statusOf(report, expected);
};

/** Runs the random schedules, without writing any file. */
const searched = async (loaded: Loaded, flags: SimulateFlags): Promise<SimulateReport> => {
  const random = randomGiven(flags);
  const guided = flags.guided ?? Object.keys(random).length === 0;
  if (!guided && flags.jobs !== undefined)
    throw new UsageError("--jobs: only guided schedules run in parallel; add --guided");
  const { scenario, bug, property: properties, timeout, maxMemory } = flags;
  const parameters = await parametersOf(loaded.model, flags);
  const given = { scenario, bug, properties, parameters, timeout, maxMemory, guided, ...random };
  const options = Object.fromEntries(
    Object.entries(given).filter(([, value]) => value !== undefined),
  );
  return simulated(loaded, options, flags);
};

const isBounded = (model: Model, { scenario }: SimulateReport): boolean => {
  const { within, caps } = model.scenarios[scenario]!;
  return within !== undefined || caps !== undefined;
};

/**
 * The property that the scenario or bug is expected to violate; null if none. As in `check`, a bug
 * is expected to show with other parameters too.
 */
const expectedOf = (
  model: Model,
  { scenario, bug }: SimulateReport,
  flags: SimulateFlags,
): string | null => {
  if (bug === null) {
    const { expect } = model.scenarios[scenario] ?? {};
    const isPlain = assignmentsOf(flags).length === 0 && flags.property === undefined;
    return isPlain && expect?.verdict === "violated" ? expect.property : null;
  }
  const { breaks } = model.bugs[bug]!;
  const isSelected = flags.property?.some((name) => isNamed(name, breaks)) ?? true;
  return isSelected && !isWitnessIn(model, breaks, scenario) ? breaks : null;
};

const statusOf = (report: SimulateReport, expected: string | null): ExitStatus => {
  const { verdict, property, properties, notChecked } = report;
  if (verdict === "budget-exceeded") return 3;
  const isVacuous = properties.length === 0 && notChecked.length > 0;
  return isNamed(property, expected) && !isVacuous ? 0 : 1;
};

const choicesOf = (
  flags: SimulateFlags,
  { verdict, random }: SimulateReport,
): readonly string[] => {
  const { seed, steps, done, guided } = random;
  const runs = verdict === "budget-exceeded" && done > 0 ? done : random.runs;
  const words = ["--seed", seed, "--runs", runs, "--steps", steps].map(String);
  return choiceWords(flags, guided ? ["--guided", ...words] : words);
};

const simulated = async (
  loaded: Loaded,
  options: SimulateOptions,
  { jobs, queue }: SimulateFlags,
): Promise<SimulateReport> => {
  const { model } = loaded;
  const { simulateWith } = await import("../../analyses/simulate/simulate.ts");
  const { searchRunnerFor } = await import("../../jobs/search-pool.ts");
  const { signal, stopListening } = onInterrupt();
  const { showText, clear } = progressLine(model.name);
  try {
    if (queue !== undefined)
      return await (
        await import("../../jobs/queue/runners.ts")
      ).simulateOn(queue, loaded, options, signal);
    return await simulateWith(searchRunnerFor(jobs, loaded, signal), model, {
      ...options,
      signal,
      onRuns: (done, seconds) => showText?.(counted(done, "schedule"), seconds),
    });
  } finally {
    clear();
    stopListening();
  }
};
