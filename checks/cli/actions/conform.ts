/** `strategos conform MODEL`: compares an implementation with its model. */
import type { Model } from "../../../models/language/protocol.ts";
import type { ConformOptions } from "../../analyses/conform/conform.ts";
import { UsageError } from "../../base/errors.ts";
import { commandLine, optionWords } from "../../base/text.ts";
import { withoutUndefined } from "../../base/values.ts";
import { loadAdapter, type LoadedAdapter } from "../../io/loaders/conform-adapter.ts";
import { loadModel } from "../../io/loaders/load-model.ts";
import { traitorRolesOf } from "../../model/byzantine/traitors.ts";
import { boundsText, confinementText, networkOf } from "../../reports/check/bounds-text.ts";
import { problemLine } from "../../reports/check/stop-text.ts";
import {
  conformEnd,
  conformHead,
  conformText,
  type ConformTextOptions,
  skippedText,
} from "../../reports/conform/conform-text.ts";
import { assignmentsOf, assignmentWords } from "../../reports/render/command-lines.ts";
import { warnIfNightly } from "../../reports/suite/nightly-notice.ts";
import { conclusionOf, worstConclusion } from "../../results/conclusion.ts";
import type { ConformResult } from "../../results/conform-report.ts";
import type { Progress } from "../../results/report.ts";
import type { ConformFlags } from "../commands/real-code.ts";
import { type CommandSession, execute, type ExitStatus } from "../execute.ts";
import { chosenParameters } from "../options/assignments.ts";
import { limitsGiven, randomGiven } from "../options/given.ts";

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
  const options = optionsOf(request);
  return execute(flags, { stem: "conform", extensions: ["json"] }, async (session) => {
    const { impl } = request.loaded;
    const results: ConformResult[] = [];
    // The text of each scenario is printed as soon as it is ready.
    for (const scenario of compared) {
      const result = await compareScenario(session, request, { ...options, scenario });
      const head = results.length === 0 ? conformHead(model.name, impl, assignmentsOf(flags)) : "";
      if (session.isText)
        session.print(head + conformText(result, surroundingsOf(request, result, compared)));
      results.push(result);
    }
    const skipped = nightly.map((scenario) => skippedText(scenario, againOf(request, scenario)));
    return {
      conclusion: worstConclusion(results.map(({ verdict }) => conclusionOf(verdict))),
      document: {
        version: 1,
        model: model.name,
        impl,
        ...(nightly.length > 0 && { nightly }),
        results,
      },
      text: () => skipped.join("") + conformEnd(results),
      files: () => ({ schema: "conform", texts: {} }),
      errors: results.flatMap(({ scenario, problem }) =>
        problem === null ? [] : [`${model.name}, ${scenario}: ${problemLine(problem)}`],
      ),
    };
  });
};

const assertRandom = (flags: ConformFlags): void => {
  const { runs, maxStates, maxMemory } = flags;
  const [first] = Object.keys(randomGiven(flags));
  if (runs === undefined && first !== undefined)
    throw new UsageError(`--${first} is for --runs only`);
  const limit = maxStates !== undefined ? "states" : maxMemory !== undefined ? "memory" : null;
  if (runs !== undefined && limit !== null)
    throw new UsageError(`--max-${limit} is for exhaustive search, not --runs; drop one`);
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
  const { runs, seed, steps } = flags;
  const given = assignmentsOf(flags);
  return {
    ...(runs !== undefined && { random: { runs, ...withoutUndefined({ seed, steps }) } }),
    ...(given.length > 0 && { parameters: chosenParameters(model, given) }),
    ...limitsGiven(flags),
  };
};

const compareScenario = async (
  session: CommandSession,
  request: ConformRequest,
  options: ConformOptions & { readonly scenario: string },
): Promise<ConformResult> => {
  const { signal } = session;
  const { conform } = await import("../../analyses/conform/conform.ts");
  const { name, model, loaded, flags } = request;
  const { show, showText } = session.progress(`${model.name}, ${options.scenario}`);
  const { random, scenario } = options;
  const onRuns = (done: number, seconds: number): void =>
    showText?.(`${done} of ${random?.runs} runs`, seconds);
  let hasStarted = false;
  const onProgress = (progress: Progress): void => {
    const impl = optionWords({ impl: flags.impl });
    if (!hasStarted && !flags.nightly)
      warnIfNightly(model, name, { ...flags, scenario }, ["conform", name, ...impl]);
    hasStarted = true;
    show?.(progress);
  };
  const counting = random !== undefined && { random: { ...random, onRuns } };
  return conform(model, loaded.adapter, { ...options, signal, onProgress, ...counting });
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
  const words = [...assignmentWords(assignmentsOf(flags)), ...optionWords({ runs, seed, steps })];
  return commandLine("conform", name, ...optionWords({ impl, scenario }), ...words);
};
