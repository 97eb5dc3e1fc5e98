/** `strategos validate MODEL LOG...`: checks that a model explains the logs of a system. */
import type { Model } from "../../../models/language/protocol.ts";
import type { Warn } from "../../validate/input/log-parser.ts";
import { ReadingWarnings } from "../../validate/input/warnings.ts";
import { validateSources } from "../../validate/validate.ts";
import { UsageError } from "../../base/errors.ts";
import { commandLine, counted, grouped } from "../../base/text.ts";
import { picked } from "../../base/values.ts";
import { type Loaded, loadModel } from "../../io/loaders/load-model.ts";
import { FollowedLogs } from "../../io/logs/followed-logs.ts";
import { logFilesOf } from "../../io/logs/log-files.ts";
import { type ChosenMapping, loadMapping, detectMapping } from "../../io/logs/log-mapping.ts";
import { namesFor, nodesOfRun, sizeFor } from "../../io/logs/run-nodes.ts";
import { logSourceOf } from "../../io/logs/log-source.ts";
import { printError, printWarning } from "../../io/process/print-error.ts";
import { problemLine } from "../../reports/check/stop-text.ts";
import { assignmentsOf, choiceWords } from "../../reports/render/command-lines.ts";
import { secondsText } from "../../reports/render/numbers.ts";
import { progressLine } from "../../reports/render/progress.ts";
import { validateEnding } from "../../reports/validate/validate-ending.ts";
import { pageOfValidation } from "../../reports/validate/validate-page.ts";
import { validateBody } from "../../reports/validate/validate-text.ts";
import { conclusionOfReport } from "../../results/conclusion.ts";
import type { LogSource } from "../../results/log.ts";
import type { ValidateOptions, ValidateReport } from "../../results/validate-report.ts";
import type { Flags } from "../commands/all.ts";
import { execute, type ExitStatus } from "../execute.ts";
import { chosenParameters } from "../options/assignments.ts";
import { wordsOfFlags } from "../options/declaration.ts";

export const runValidate = async (
  name: string,
  paths: readonly string[],
  flags: Flags<"validate">,
): Promise<ExitStatus> => {
  const loaded = await loadModel(name);
  const chosenMapping = flags.mapping === undefined ? undefined : await loadMapping(flags.mapping);
  return execute(flags, "validate", async ({ limits, signal }) => {
    const report = await checkLogs(loaded, chosenMapping, paths, flags, signal);
    return {
      conclusion: conclusionOfReport(report),
      document: report,
      text: () => validateBody(report, flags.verbose),
      ending: () =>
        validateEnding(
          report,
          limits,
          paths.length === 1 && paths[0] !== "-" ? paths[0] : undefined,
        ),
      page: () => pageOfValidation(report, limits, commandOf(name, paths, flags)),
      defects: report.problem === null ? [] : [`${report.model}: ${problemLine(report.problem)}`],
    };
  });
};

/**
 * Builds the command line that checks the same logs again. If the logs were followed as they grew,
 * the command omits `--follow` and the limits.
 */
const commandOf = (name: string, paths: readonly string[], flags: Flags<"validate">): string => {
  const { nodes, unlogged, maxStates: maxRuleCalls, ...choices } = flags;
  const printable = {
    ...choices,
    nodes: nodes?.toString(),
    unlogged: unlogged?.join(),
    maxRuleCalls,
  };
  const names = ["mapping", "nodes", "unlogged", "maxUnlogged", "window", "encoding"] as const;
  const given = wordsOfFlags(printable, [...names, "unit", "jitter", "accepts"]);
  const limits = flags.follow
    ? []
    : wordsOfFlags(printable, ["maxRuleCalls", "maxMemory", "timeout"]);
  return commandLine("validate", name, ...paths, ...choiceWords(choices, given), ...limits);
};

/**
 * Checks log files against a model, with a progress line.
 * @param givenMapping translates log lines to the model's terms. By default, a built-in mapping is
 * used if it recognises the logs.
 * @param nodes the names of the nodes. For the output folder of `strategos test`, they are by
 * default read from its `test.json`. That command itself passes them, since it checks the logs
 * before it writes the file.
 */
export const checkLogs = async (
  loaded: Loaded,
  givenMapping: ChosenMapping | undefined,
  paths: readonly string[],
  flags: Flags<"validate">,
  interrupt: AbortSignal,
  nodes?: readonly string[],
): Promise<ValidateReport> => {
  const progress = progressLine(loaded.model.name);
  const warnings = new ReadingWarnings();
  const warn: Warn = (warning, caveat) => {
    warnings.warn(warning, caveat);
    printWarning(warning);
  };

  const readOptions = { encoding: flags.encoding, warn };
  const followed = flags.follow ? new FollowedLogs(paths, readOptions) : null;
  const sources: LogSource[] =
    followed?.sources ??
    logFilesOf(paths, false, warn).map((file) => logSourceOf(file, readOptions));
  const stop = createStopController(flags.timeout, followed, interrupt);

  try {
    const chosenMapping =
      givenMapping ?? (await detectMapping(sources, followed?.ending ?? stop.signal));
    const model = await loadModelForMapping(loaded, chosenMapping, givenMapping === undefined);
    const options = optionsOf(model, flags, chosenMapping, nodes ?? nodesOfRun(paths));
    const report = await validateSources(model, sources, {
      ...options,
      signal: stop.signal,
      follow: followed?.ending,
      onLines: ({ read, explained }, seconds) => {
        const lines = `${grouped(explained)} of ${counted(read, "line")} explained`;
        progress.showText?.(`${lines}, ${secondsText(seconds)}`, seconds);
      },
    });
    const stopped = report.stopped === "interrupt" ? stop.reason() : report.stopped;
    return warnings.addTo({ ...report, stopped }, options.accepts);
  } finally {
    stop.dispose();
    progress.clear();
    followed?.close();
  }
};

/**
 * Combines Ctrl-C and `--timeout` into one abort signal. The timeout includes the wait for the
 * first log line. With `--follow`, the first Ctrl-C or timeout only stops the wait for new lines,
 * so that the lines written so far get a verdict. It aborts all the same if the check is several
 * MiB behind the logs, since catching up would take too long.
 */
const createStopController = (
  timeout: number | undefined,
  followed: FollowedLogs | null,
  interrupt: AbortSignal,
) => {
  const controller = new AbortController();
  let reason: "interrupt" | "time" = "interrupt";
  const stop = (why: typeof reason): void => {
    reason = why;
    const canFinish = followed !== null && !followed.ending.aborted && followed.finish();
    if (!canFinish) controller.abort();
  };

  interrupt.addEventListener("abort", () => stop("interrupt"));
  const delay = (timeout ?? Infinity) * 1000;
  // `setTimeout` would fire at once for a delay that does not fit in a signed 32-bit integer.
  const timer = delay < 2 ** 31 ? setTimeout(() => stop("time"), delay) : undefined;
  return { signal: controller.signal, reason: () => reason, dispose: () => clearTimeout(timer) };
};

/**
 * Chooses the model to check the logs against. Each built-in log mapping is written for one model.
 * If the user names the catalogue's model NAME and the mapping is for its more permissive variant
 * NAME-open, that variant is used. A user's own model is never replaced.
 * @param isRecognised whether the mapping was detected from the logs, and not given by `--mapping`.
 * @throws UsageError if the mapping is for an unrelated model of the catalogue.
 */
const loadModelForMapping = async (
  { model, module }: Loaded,
  chosenMapping: ChosenMapping | undefined,
  isRecognised: boolean,
): Promise<Model> => {
  if (chosenMapping === undefined || chosenMapping.model === null) return model;

  const needsOtherModel = module === null && chosenMapping.model !== model.name;
  if (needsOtherModel && chosenMapping.model !== `${model.name}-open`)
    throw new UsageError(
      `${isRecognised ? "these logs are" : `the mapping ${chosenMapping.name} is`} for the model ` +
        `${chosenMapping.model}, not ${model.name}: ${commandLine("validate", chosenMapping.model)} ...`,
    );

  const notices = [
    ...(isRecognised ? [`the mapping ${chosenMapping.name}, which recognises the logs`] : []),
    ...(needsOtherModel ? [`the model ${chosenMapping.model} in place of ${model.name}`] : []),
  ];
  if (notices.length > 0) printError(`using ${notices.join(", and ")}`);
  return needsOtherModel ? (await loadModel(chosenMapping.model)).model : model;
};

const optionsOf = (
  model: Model,
  flags: Flags<"validate">,
  chosenMapping: ChosenMapping | undefined,
  nodeNamesOfRun: readonly string[] | undefined,
): ValidateOptions => {
  const { nodes, param = [] } = flags;
  const names =
    typeof nodes === "object" ? nodes : namesFor(chosenMapping?.mapping, nodeNamesOfRun);
  const assignments = assignmentsOf({ param, ...(typeof nodes === "number" && { nodes }) });
  return {
    ...picked(flags, "scenario", "bug", "unlogged", "maxUnlogged", "window"),
    ...picked(flags, "unit", "jitter", "maxStates", "maxMemory", "accepts"),
    mapping: chosenMapping?.mapping,
    properties: flags.property,
    nodes: names,
    parameters: { ...sizeFor(model, names), ...chosenParameters(model, assignments) },
  };
};
