/**
 * `strategos check MODEL`: checks one scenario or bug, and compares the result with the expected
 * one.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { adviceFor } from "../../analyses/check/advice.ts";
import {
  type Expectation,
  expectationOf,
  unmetExpectations,
} from "../../analyses/suite/expectation.ts";
import { UsageError } from "../../base/errors.ts";
import { commandLine, optionWords } from "../../base/text.ts";
import { withoutUndefined } from "../../base/values.ts";
import { famousBugsOf } from "../../io/loaders/famous-bugs.ts";
import { type Loaded, loadModel } from "../../io/loaders/load-model.ts";
import { withThreads } from "../../jobs/cores.ts";
import { boundsOf } from "../../reports/check/bounds-text.ts";
import { checkText, type CheckTextOptions } from "../../reports/check/check-text.ts";
import { assignmentsOf, choiceWords, pathLines } from "../../reports/render/command-lines.ts";
import { warnIfNightly } from "../../reports/suite/nightly-notice.ts";
import { conclusionOfCheck } from "../../results/conclusion.ts";
import type { CheckOptions, CheckReport, Counterexample } from "../../results/report.ts";
import type { CheckFlags } from "../commands/checking.ts";
import { execute, type ExitStatus } from "../execute.ts";
import { configurationGiven, limitsGiven } from "../options/given.ts";
import { prepareGraphFile } from "../output/graph-file.ts";
import { TRACES } from "../output/out-folder.ts";
import { violationFiles, withModule } from "../output/trace-files.ts";
import { checkWithProgress, errorOfCheck, problemErrors } from "../run-checks.ts";

/** The default number of sample traces. */
const SAMPLES = 3;

export const runCheck = async (name: string, flags: CheckFlags): Promise<ExitStatus> => {
  const { force, ...unforced } = flags;
  if (force && flags.out === undefined && flags.dump === undefined)
    throw new UsageError("--force is for --out and --dump only");
  const loaded = await loadModel(name);
  const { model } = loaded;
  const given = await optionsOf(loaded, name, flags);
  return execute(flags.out === undefined ? unforced : flags, TRACES, async (session) => {
    // The file may lie in the folder of `--out`, which exists only now.
    const drawing = flags.dump === undefined ? null : prepareGraphFile(flags.dump, !!force);
    let options: CheckOptions = { ...given, ...drawing?.options };
    if (flags.checkpoint !== undefined)
      options = (await import("../../jobs/checkpoint/checkpoints.ts")).withFolder(
        loaded,
        options,
        flags,
      );
    const threaded = withThreads({ ...options, ...(flags.workers && { workers: flags.workers }) });
    const report = await checkWithProgress(session, model, threaded, model.name, () => {
      if (flags.from === undefined) warnIfNightly(model, name, flags);
    });
    const request = { options, ...withoutUndefined({ verdict: flags.expect }) };
    const expected = expectationOf(model, request, report.scenario);
    const differences = unmetExpectations(expected, report);
    const result = { name, flags, model, report, expected, differences };
    const found = commandLine("check", name, ...choicesOf(flags));
    const again = (trace: Counterexample) => pathLines(name, [trace], choiceWords(flags));
    return {
      conclusion: conclusionOfCheck(report, differences),
      document: withModule(report, loaded),
      text: async (saved) =>
        checkText(report, {
          ...textOptionsOf(result, saved),
          remedies: await remediesOf(result, options),
        }),
      files: violationFiles(report, loaded, { schema: "check" }, found, again),
      errors: errorsOf(result, session.isText),
      finish: () => drawing?.write(report),
    };
  });
};

const optionsOf = async (
  { model }: Loaded,
  name: string,
  flags: CheckFlags,
): Promise<CheckOptions> => {
  const { method, from, counterexamples, samples } = flags;
  return withoutUndefined({
    ...(await configurationGiven(model, flags)),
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
  });
};

interface CheckResult {
  readonly name: string;
  readonly flags: CheckFlags;
  readonly model: Model;
  readonly report: CheckReport;
  readonly expected: Expectation;
  readonly differences: readonly string[];
}

/** If both streams go to one terminal, a problem that the text names is not repeated. */
const errorsOf = ({ report, differences }: CheckResult, isText: boolean): readonly string[] => {
  if (report.problem === null)
    return isText ? [] : differences.map((one) => errorOfCheck(report, one));
  return isText && process.stdout.isTTY && process.stderr.isTTY ? [] : problemErrors(report);
};

const remediesOf = async ({ name, flags, model, report }: CheckResult, options: CheckOptions) => ({
  ...(await adviceFor(model, options, report)),
  reduceCommand: commandLine("check", name, ...choicesOf({ ...flags, reduce: true })),
  // A simulation cannot start from the end of a trace.
  simulateCommand:
    flags.from === undefined ? commandLine("simulate", name, ...choiceWords(flags)) : null,
});

/** @param saved the JSON file of the trace, if one was written. */
const textOptionsOf = (result: CheckResult, saved: string | null): CheckTextOptions => {
  const { name, flags, model, report, expected, differences } = result;
  const { counterexample, others, samples } = report;
  const traces = [...(counterexample === null ? [] : [counterexample]), ...others, ...samples];
  const replay = saved === null ? [] : [commandLine("replay", saved)];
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
const choicesOf = (flags: CheckFlags): readonly string[] => {
  const { method, reduce, from, counterexamples, samples } = flags;
  const more = { method, reduce, "no-reduce": reduce === false, from, counterexamples, samples };
  return choiceWords(flags, optionWords(more));
};
