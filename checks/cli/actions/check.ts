/**
 * `strategos check MODEL`: checks one scenario or bug, and compares the result with the expected
 * one.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { adviceFor } from "../../analyses/check/advice.ts";
import {
  differencesOf,
  expectationOf,
  type Expectation,
} from "../../analyses/suite/expectation.ts";
import { UsageError } from "../../base/errors.ts";
import { commandLine } from "../../base/text.ts";
import { discardingOnError } from "../../io/files/destination.ts";
import { famousBugsOf } from "../../io/loaders/famous-bugs.ts";
import { loadModel, type Loaded } from "../../io/loaders/load-model.ts";
import type { CheckpointFlags } from "../../jobs/checkpoint/checkpoints.ts";
import { onInterrupt } from "../../io/process/interrupt.ts";
import { withThreads } from "../../jobs/workers.ts";
import { boundsOf } from "../../reports/check/bounds-text.ts";
import { checkText, type CheckTextOptions } from "../../reports/check/check-text.ts";
import { problemLine } from "../../reports/check/stop-text.ts";
import {
  choiceWords,
  pathLines,
  assignmentsOf,
  type ParameterFlags,
} from "../../reports/render/command-lines.ts";
import { jsonText } from "../../reports/render/terminal.ts";
import { warnIfNightly } from "../../reports/suite/nightly-notice.ts";
import {
  type CheckOptions,
  type CheckReport,
  type Method,
  type Verdict,
  type LimitOptions,
} from "../../results/report.ts";
import { statusOf, type ExitStatus } from "../exit-status.ts";
import { limitsGiven } from "../options/limit-flags.ts";
import { parametersOf } from "../options/parameters.ts";
import { checkErrorText, isOneTerminal } from "../output/check-errors.ts";
import { drawingIn } from "../output/drawing.ts";
import { checkFolder, documentOf, writeCheck } from "../output/trace-files.ts";
import { explore } from "../search-model.ts";

/** The flags of `check`, as parsed by `commander`. */
export interface CheckFlags extends ParameterFlags, CheckpointFlags, LimitOptions {
  readonly scenario?: string;
  readonly bug?: string;
  readonly property?: readonly string[];
  readonly continue?: true;
  readonly verifyReductions?: true;
  readonly reduce?: boolean;
  readonly workers?: number;
  readonly from?: string;
  readonly dump?: string;
  readonly coverage?: true;
  readonly counterexamples?: number;
  /** The number of sample traces; `true` if `--samples` is given without a number. */
  readonly samples?: number | true;
  readonly method?: Method;
  readonly expect?: Verdict;
  readonly out?: string;
  readonly force?: true;
  readonly json?: true;
}

/** The default number of sample traces. */
const SAMPLES = 3;

export const runCheck = async (name: string, flags: CheckFlags): Promise<ExitStatus> => {
  if (flags.force && flags.out === undefined && flags.dump === undefined)
    throw new UsageError("--force is for --out and --dump only");
  const { out, force } = flags;
  const destination = out === undefined ? null : checkFolder(out, !!force);
  const found = await discardingOnError(destination, () => searched(name, flags));
  const { loaded, drawing, options, report } = found;
  const request = { options, ...(flags.expect === undefined ? {} : { verdict: flags.expect }) };
  const expected = expectationOf(loaded.model, request, report.scenario);
  const differences = differencesOf(expected, report);
  const saved =
    destination === null
      ? null
      : writeCheck(destination, report, loaded, {
          found: commandLine("check", name, ...choicesOf(flags)),
          again: (trace) => pathLines(name, [trace], choiceWords(flags)),
        });
  if (flags.json) {
    process.stdout.write(jsonText(documentOf(report, loaded, "")));
    for (const difference of report.problem === null ? differences : [])
      process.stderr.write(checkErrorText(report, difference));
  } else {
    const textOptions = textOptionsOf({
      name,
      flags,
      model: loaded.model,
      report,
      expected,
      differences,
      trace: saved?.file ?? null,
    });
    const remedies = {
      ...(await adviceFor(loaded.model, options, report)),
      reduceCommand: commandLine("check", name, ...choicesOf({ ...flags, reduce: true })),
      // A simulation cannot start from the end of a trace.
      simulateCommand:
        flags.from === undefined ? commandLine("simulate", name, ...choiceWords(flags)) : null,
    };
    process.stdout.write(checkText(report, { ...textOptions, remedies }) + (saved?.text ?? ""));
  }
  if (report.problem !== null && (flags.json || !isOneTerminal()))
    process.stderr.write(checkErrorText(report, problemLine(report.problem)));
  drawing?.write(report);
  return statusOf(report, differences);
};

/** Loads the model and runs the check, without writing any file. */
const searched = async (name: string, flags: CheckFlags) => {
  const loaded = await loadModel(name);
  const drawing = flags.dump === undefined ? null : drawingIn(flags.dump, !!flags.force);
  let options: CheckOptions = { ...(await optionsOf(loaded, name, flags)), ...drawing?.options };
  if (flags.checkpoint !== undefined)
    options = (await import("../../jobs/checkpoint/checkpoints.ts")).withFolder(
      loaded,
      options,
      flags,
    );
  const { signal, stopListening } = onInterrupt();
  const report = await explore(
    loaded.model,
    withThreads({ ...options, ...(flags.workers && { workers: flags.workers }) }),
    signal,
    loaded.model.name,
    () => {
      if (flags.from === undefined) warnIfNightly(loaded.model, name, flags);
    },
  );
  stopListening();
  return { loaded, drawing, options, report };
};

const optionsOf = async (
  { model }: Loaded,
  name: string,
  flags: CheckFlags,
): Promise<CheckOptions> => {
  const { scenario, bug, property, method, from, counterexamples, samples } = flags;
  const parameters = await parametersOf(model, flags);
  const given = {
    scenario,
    bug,
    properties: property,
    parameters,
    method,
    goOn: flags.continue,
    verifyReductions: flags.verifyReductions,
    reduce: flags.reduce,
    counterexamples,
    samples: samples === true ? SAMPLES : samples,
    ...(from === undefined
      ? {}
      : (await import("../options/from.ts")).readFrom(model, name, from, flags)),
    ...limitsGiven(flags),
  };
  const entries = Object.entries(given).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries);
};

interface CheckResult {
  readonly name: string;
  readonly flags: CheckFlags;
  readonly model: Model;
  readonly report: CheckReport;
  readonly expected: Expectation;
  readonly differences: readonly string[];
  /** Path of the JSON document, if one was written. */
  readonly trace: string | null;
}

const textOptionsOf = (result: CheckResult): CheckTextOptions => {
  const { name, flags, model, report, expected, differences } = result;
  const { counterexample, others, samples } = report;
  const traces = [...(counterexample === null ? [] : [counterexample]), ...others, ...samples];
  const replay = result.trace === null ? [] : [commandLine("replay", result.trace)];
  return {
    bounds: [
      ...boundsOf(model, report),
      ...(flags.from === undefined ? [] : [`starting from the end of ${flags.from}`]),
    ],
    inRounds: model.vocabulary.synchronous === true,
    hasOtherParameters: assignmentsOf(flags).length > 0,
    differences,
    asExpected: `as expected${expected.of}`,
    hints: [...otherScenariosHint(result), ...famousBugHints(result)],
    limits: limitsGiven(flags),
    ...(expected.counts.states !== undefined && { pinnedStates: expected.counts.states }),
    hasAllCoverage: flags.coverage === true,
    continuesTrace: flags.from !== undefined,
    wanted: {
      counterexamples: flags.counterexamples ?? 1,
      samples: flags.samples !== undefined,
    },
    again: [
      commandLine("check", name, ...choicesOf(flags)),
      ...pathLines(name, traces, choiceWords(flags)),
      ...replay,
    ],
  };
};

/**
 * A hint that the model has more scenarios than the default one, which users may mistake for the
 * whole model. Omitted if the user chose a scenario.
 */
const otherScenariosHint = ({ name, flags, model, expected }: CheckResult): readonly string[] => {
  const { scenario, bug, from } = flags;
  const scenarios = Object.values(model.scenarios);
  const { length } = scenarios;
  const all = scenarios.some(({ nightly }) => nightly) ? ["--all", "--nightly"] : ["--all"];
  const isChosen = [scenario, bug, from].some((choice) => choice !== undefined);
  if (isChosen || length < 2 || expected.of === "") return [];
  return [`one of ${length} scenarios; ${commandLine("check", ...all, name)} checks them all`];
};

/** Hints on how to enable a protocol's published bugs, shown when the model holds without them. */
const famousBugHints = ({ name, flags, report }: CheckResult): readonly string[] =>
  flags.bug === undefined && report.verdict === "holds-within-bounds" ? famousBugsOf(name) : [];

/**
 * The flags that reproduce this result. Search limits are omitted: a counterexample is found
 * without them too.
 */
const choicesOf = (flags: CheckFlags): readonly string[] =>
  choiceWords(flags, [
    ...(flags.method === undefined ? [] : ["--method", flags.method]),
    ...(flags.reduce === undefined ? [] : [flags.reduce ? "--reduce" : "--no-reduce"]),
    ...(flags.from === undefined ? [] : ["--from", flags.from]),
    ...(flags.counterexamples === undefined
      ? []
      : ["--counterexamples", String(flags.counterexamples)]),
    ...(flags.samples === undefined ? [] : ["--samples"]),
    ...(typeof flags.samples === "number" ? [String(flags.samples)] : []),
  ]);
