/** `strategos conform MODEL`: compares an implementation with its model. */
import type { Model } from "../../../models/language/protocol.ts";
import type { ConformOptions } from "../../analyses/conform/conform.ts";
import { UsageError } from "../../base/errors.ts";
import { commandLine } from "../../base/text.ts";
import { loadAdapter, type LoadedAdapter } from "../../io/loaders/conform-adapter.ts";
import { loadModel } from "../../io/loaders/load-model.ts";
import { onInterrupt } from "../../io/process/interrupt.ts";
import { printError } from "../../io/process/print-error.ts";
import { traitorRolesOf } from "../../model/byzantine/traitors.ts";
import { boundsText, confinementText, networkOf } from "../../reports/check/bounds-text.ts";
import { problemLine } from "../../reports/check/stop-text.ts";
import {
  conformEnd,
  conformHead,
  conformText,
  skippedText,
  type ConformTextOptions,
} from "../../reports/conform/conform-text.ts";
import {
  assignmentsOf,
  assignmentWords,
  type ParameterFlags,
} from "../../reports/render/command-lines.ts";
import { progressLine } from "../../reports/render/progress.ts";
import { jsonText } from "../../reports/render/terminal.ts";
import { warnIfNightly } from "../../reports/suite/nightly-notice.ts";
import type { ConformResult } from "../../results/conform-report.ts";
import type { Progress } from "../../results/report.ts";
import { worstOf, type ExitStatus } from "../exit-status.ts";
import { chosenParameters } from "../options/assignments.ts";
import { limitsGiven } from "../options/limit-flags.ts";
import { randomGiven } from "../options/random-flags.ts";

/** The flags of `conform`, as parsed by `commander`. */
export interface ConformFlags extends ParameterFlags {
  readonly impl?: string;
  readonly scenario?: string;
  readonly maxStates?: number;
  readonly maxMemory?: number;
  readonly timeout?: number;
  readonly runs?: number;
  readonly seed?: number;
  readonly steps?: number;
  readonly nightly?: true;
  readonly json?: true;
}

interface ConformRequest {
  /** The model's name or path, as the user typed it. */
  readonly name: string;
  readonly model: Model;
  readonly loaded: LoadedAdapter;
  readonly flags: ConformFlags;
}

export const runConform = async (name: string, flags: ConformFlags): Promise<ExitStatus> => {
  assertRandom(flags);
  const { model } = await loadModel(name);
  const request = { name, model, loaded: await loadAdapter(model.name, flags.impl), flags };
  const { compared, nightly } = scenariosOf(request);
  const results = await resultsOf(request, compared);
  if (flags.json) {
    const { impl } = request.loaded;
    const leftOut = nightly.length > 0 && { nightly };
    process.stdout.write(jsonText({ version: 1, model: model.name, impl, ...leftOut, results }));
  } else {
    const left = nightly.map((scenario) => skippedText(scenario, againOf(request, scenario)));
    process.stdout.write(left.join("") + conformEnd(results));
  }
  for (const { scenario, problem } of results)
    if (problem !== null) printError(`${model.name}, ${scenario}: ${problemLine(problem)}`);
  return worstOf(results.map(statusOf));
};

const assertRandom = ({ runs, seed, steps, maxStates, maxMemory }: ConformFlags): void => {
  const [first] = Object.keys(randomGiven({ runs, seed, steps }));
  if (runs === undefined && first !== undefined)
    throw new UsageError(`--${first} is for --runs only`);
  const limit = maxStates !== undefined ? "states" : maxMemory !== undefined ? "memory" : null;
  if (runs !== undefined && limit !== null)
    throw new UsageError(`--max-${limit} is for exhaustive search, not --runs; drop one`);
};

const statusOf = ({ verdict }: ConformResult): ExitStatus => {
  if (verdict === "differs") return 1;
  if (verdict === "invalid-model") return 2;
  return verdict === "budget-exceeded" ? 3 : 0;
};

/** Runs the scenarios sequentially, and prints each result as soon as it is ready. */
const resultsOf = async (
  request: ConformRequest,
  scenarios: readonly string[],
): Promise<readonly ConformResult[]> => {
  const { model, loaded, flags } = request;
  const options = optionsOf(request);
  const { signal, stopListening } = onInterrupt();
  const results: ConformResult[] = [];
  try {
    for (const scenario of scenarios) {
      const result = await conformed(request, { ...options, scenario, signal });
      if (flags.json === undefined) {
        if (results.length === 0)
          process.stdout.write(conformHead(model.name, loaded.impl, assignmentsOf(flags)));
        process.stdout.write(conformText(result, surroundingsOf(request, result, scenarios)));
      }
      results.push(result);
    }
  } finally {
    stopListening();
  }
  return results;
};

interface Scenarios {
  readonly compared: readonly string[];
  /** Scenarios that are skipped by default because they are slow to search. */
  readonly nightly: readonly string[];
}

/**
 * Selects the scenarios for conformance testing: all by default, but only the first if parameters
 * are overridden. Random runs include the slow `nightly` scenarios, which take no longer to sample.
 */
const scenariosOf = ({ model, flags }: ConformRequest): Scenarios => {
  const names = Object.keys(model.scenarios);
  if (names.length === 0)
    throw new UsageError(`${model.name} has no scenario, so its node count is unknown`);
  if (flags.scenario !== undefined) return { compared: [flags.scenario], nightly: [] };
  if (assignmentsOf(flags).length > 0) return { compared: names.slice(0, 1), nightly: [] };
  if (flags.runs !== undefined) return { compared: names, nightly: [] };
  // Conformance needs the full search, which is out of reach if even the reduced one is slow.
  const nightly = names.filter((name) => {
    const scenario = model.scenarios[name]!;
    return scenario.nightly && (!flags.nightly || scenario.reduce);
  });
  if (nightly.length === names.length) {
    const remedy = flags.nightly ? "--scenario compares one" : "--nightly compares them";
    throw new UsageError(`${model.name}: all scenarios are nightly; ${remedy}`);
  }
  return { compared: names.filter((name) => !nightly.includes(name)), nightly };
};

const optionsOf = ({ model, flags }: ConformRequest): ConformOptions => {
  const { maxStates, maxMemory, timeout, runs, seed, steps } = flags;
  const given = assignmentsOf(flags);
  const random = { ...(seed !== undefined && { seed }), ...(steps !== undefined && { steps }) };
  return {
    ...(runs !== undefined && { random: { runs, ...random } }),
    ...(given.length > 0 && { parameters: chosenParameters(model, given) }),
    ...(maxStates !== undefined && { maxStates }),
    ...(maxMemory !== undefined && { maxMemory }),
    ...(timeout !== undefined && { timeout }),
  };
};

const conformed = async (
  request: ConformRequest,
  options: ConformOptions & { readonly scenario: string },
): Promise<ConformResult> => {
  const { conform } = await import("../../analyses/conform/conform.ts");
  const { name, model, loaded, flags } = request;
  const { show, showText, clear } = progressLine(`${model.name}, ${options.scenario}`);
  const { random, scenario } = options;
  const onRuns = (done: number, seconds: number): void =>
    showText?.(`${done} of ${random?.runs} runs`, seconds);
  let hasStarted = false;
  const onProgress = (progress: Progress): void => {
    const impl = flags.impl === undefined ? [] : ["--impl", flags.impl];
    if (!hasStarted && !flags.nightly)
      warnIfNightly(model, name, { ...flags, scenario }, ["conform", name, ...impl]);
    hasStarted = true;
    show?.(progress);
  };
  try {
    return await conform(model, loaded.adapter, {
      ...options,
      onProgress,
      ...(random !== undefined && { random: { ...random, onRuns } }),
    });
  } finally {
    clear();
  }
};

const surroundingsOf = (
  request: ConformRequest,
  { scenario, random }: ConformResult,
  scenarios: readonly string[],
): ConformTextOptions => {
  const { model, flags } = request;
  const declared = model.scenarios[scenario]!;
  return {
    bounds: [
      ...boundsText({ ...declared, network: networkOf(model, declared) }),
      ...confinementText(traitorRolesOf(model)),
    ],
    inRounds: model.vocabulary.synchronous === true,
    width: Math.max(...scenarios.map(({ length }) => length)),
    limits: limitsGiven(flags),
    again: againOf(request, scenario, random?.seed),
  };
};

const againOf = ({ name, flags }: ConformRequest, scenario: string, seed = flags.seed): string => {
  const { impl, runs, steps } = flags;
  return commandLine(
    "conform",
    name,
    ...(impl === undefined ? [] : ["--impl", impl]),
    "--scenario",
    scenario,
    ...assignmentWords(assignmentsOf(flags)),
    ...(runs === undefined ? [] : ["--runs", String(runs)]),
    ...(seed === undefined ? [] : ["--seed", String(seed)]),
    ...(steps === undefined ? [] : ["--steps", String(steps)]),
  );
};
