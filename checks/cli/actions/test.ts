/** `strategos test`: runs a program that speaks Maelstrom's protocol, and checks its history. */
import type { Command } from "commander";
import { UsageError } from "../../base/errors.ts";
import { commandLine } from "../../base/text.ts";
import type { JournalEntry } from "../../harness/maelstrom/report.ts";
import { testProgram } from "../../harness/maelstrom/test-program.ts";
import { problemLine } from "../../reports/check/stop-text.ts";
import type { Flags } from "../commands/all.ts";
import type { ExitStatus } from "../execute.ts";
import { idleFlags, programOptions, refuseStrayNames } from "../options/program-options.ts";
import { logs } from "../options/shared.ts";
import { flagWords, runTests } from "../test-runs.ts";

export const runTest = async (
  args: readonly string[],
  flags: Flags<"test">,
  { parent }: Command,
): Promise<ExitStatus> => {
  const options = programOptions(args, flags);
  const dashes = parent!.args.indexOf("--");
  const literal = dashes < 0 ? 0 : parent!.args.length - dashes - 1;
  refuseStrayNames(args.slice(0, args.length - literal), flags);
  const { logNetSend, logNetRecv, model } = flags;
  // `--node-count` overrides `--nodes`, and both are printed as the latter.
  const nodes = flags.nodeCount && { nodes: undefined };
  const check = await logCheckOf(flags, options.names, options.checkSeconds);
  const argumentWords = args.length === 0 ? [] : ["--", ...args];
  return runTests(flags, {
    name: options.workload,
    seed: options.seed,
    warnings: idleFlags(flags),
    evidence: "the history, messages and logs",
    validation:
      model === undefined
        ? undefined
        : (folder) => commandLine("validate", model, folder, ...flagWords(logFlagsOf(flags))),
    commandOf: (seed) =>
      commandLine("test", ...flagWords({ ...flags, ...nodes, seed }), ...argumentWords),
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

/**
 * For `--model`: validates what the nodes of a run print to standard error.
 * @throws UsageError for a mistake in the flags or the model, before any time is spent on a run
 */
const logCheckOf = async (flags: Flags<"test">, nodes: readonly string[], timeout = 60) => {
  const shared = logFlagsOf(flags);
  if (flags.model === undefined) {
    const [name] = Object.keys(shared);
    if (name === undefined) return undefined;
    throw new UsageError(`--${name} needs --model`);
  }
  // Imported late, since a test without a model needs no engine.
  const { checkLogs } = await import("./validate.ts");
  const { loadModel } = await import("../../io/loaders/load-model.ts");
  const { loadMapping } = await import("../../io/logs/log-mapping.ts");
  const loaded = await loadModel(flags.model);
  const mapping = flags.mapping === undefined ? undefined : await loadMapping(flags.mapping);
  const check = (paths: readonly string[], signal: AbortSignal) =>
    checkLogs(loaded, mapping, paths, { ...shared, timeout }, signal, nodes);
  const { model, problem } = await check([], new AbortController().signal);
  if (problem !== null) throw new UsageError(`${model}: ${problemLine(problem)}`);
  return check;
};
