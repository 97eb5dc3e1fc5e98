/** `strategos test`: runs a program that speaks Maelstrom's protocol, and checks its history. */
import type { Command } from "commander";
import { UsageError } from "../../base/errors.ts";
import { commandLine } from "../../base/text.ts";
import type { JournalEntry } from "../../harness/maelstrom/report.ts";
import { testProgram } from "../../harness/maelstrom/test-program.ts";
import { problemLine } from "../../reports/check/stop-text.ts";
import { LOG_ACCEPTS } from "../../results/log-caveats.ts";
import type { Flags } from "../commands/all.ts";
import type { ExitStatus } from "../execute.ts";
import {
  unusedFlagWarnings,
  programOptions,
  refuseStrayNames,
} from "../options/program-options.ts";
import { logs } from "../options/shared.ts";
import { rerunFlagWords, runTests } from "../test-runs.ts";

export const runTest = async (
  args: readonly string[],
  flags: Flags<"test">,
  { parent }: Command,
): Promise<ExitStatus> => {
  const options = programOptions(args, flags);

  // Reject arguments that look like misplaced option values, as in `--fault crash partition`. Those
  // after `--` are exempt, since they are clearly meant for the tested program.
  const separatorIndex = parent!.args.indexOf("--");
  const countAfterSeparator = separatorIndex < 0 ? 0 : parent!.args.length - separatorIndex - 1;
  refuseStrayNames(args.slice(0, args.length - countAfterSeparator), flags);

  const { logNetSend, logNetRecv, model } = flags;
  // The report prints a command line for rerunning the test, with the alias `--node-count` renamed
  // to `--nodes`. If the user gave both flags, `--node-count` wins. Drop `--nodes` then, so that it
  // is not printed twice.
  const nodesOverride = flags.nodeCount && { nodes: undefined };
  const check = await prepareLogCheck(flags, options.names, options.checkSeconds);
  const argumentWords = args.length === 0 ? [] : ["--", ...args];

  return runTests(flags, {
    name: options.workload,
    seed: options.seed,
    warnings: unusedFlagWarnings(flags),
    evidence: "the history, messages and logs",
    validation:
      model === undefined
        ? undefined
        : (folder) =>
            commandLine(
              "validate",
              model,
              folder,
              ...rerunFlagWords({ ...logFlagsOf(flags), ...logAcceptsOf(flags) }),
            ),
    commandOf: (seed) =>
      commandLine(
        "test",
        ...rerunFlagWords({ ...flags, ...nodesOverride, seed }),
        ...argumentWords,
      ),
    run: (setting, log) => {
      const logMessage = ({ from, to, body, receivedAt }: JournalEntry): void => {
        if (receivedAt === null && !logNetSend) return;
        log(`${from} -> ${to}${receivedAt === null ? " (lost)" : ""} ${JSON.stringify(body)}`);
      };
      const onMessage = (logNetSend ?? logNetRecv) && logMessage;
      const validate = check && (() => check([setting.folder], setting.signal));
      return testProgram({ ...options, ...setting, onMessage, validate });
    },
  });
};

/** The flags that `test` shares with `validate`. */
const logFlagsOf = (flags: Flags<"test">): Flags<"validate"> =>
  Object.fromEntries(Object.entries(flags).filter(([name]) => name in logs));

/** The part of `--accepts` that concerns the logs. */
const logAcceptsOf = (flags: Flags<"test">): Flags<"validate"> => {
  const accepts = flags.accepts?.filter((kind) => LOG_ACCEPTS.includes(kind)) ?? [];
  return accepts.length === 0 ? {} : { accepts };
};

/**
 * Returns a function that checks the nodes' logs against the model of `--model`; undefined without
 * that flag. The function is first tried on no logs, so that mistakes show before the test runs.
 * @throws UsageError for a mistake in the flags or the model.
 */
const prepareLogCheck = async (flags: Flags<"test">, nodes: readonly string[], timeout = 60) => {
  const logFlags = logFlagsOf(flags);
  if (flags.model === undefined) {
    const [name] = Object.keys(logFlags);
    if (name === undefined) return undefined;
    throw new UsageError(`--${name} needs --model`);
  }

  // These imports are lazy, since a test without `--model` does not need the model checker.
  const { checkLogs } = await import("./validate.ts");
  const { loadModel } = await import("../../io/loaders/load-model.ts");
  const { loadMapping } = await import("../../io/logs/log-mapping.ts");
  const loaded = await loadModel(flags.model);
  const mapping = flags.mapping === undefined ? undefined : await loadMapping(flags.mapping);

  const check = (paths: readonly string[], signal: AbortSignal) =>
    checkLogs(
      loaded,
      mapping,
      paths,
      { ...logFlags, ...logAcceptsOf(flags), timeout },
      signal,
      nodes,
    );
  const { model, problem } = await check([], new AbortController().signal);
  if (problem !== null) throw new UsageError(`${model}: ${problemLine(problem)}`);
  return check;
};
